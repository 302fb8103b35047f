// The Compose projects of owner.js, as JSON, which is YAML too.
'use strict';

const LONG = 'customer-portal-for-the-northern-region-staging';
const LONG_DOMAIN = 'a-very-long-name-that-nobody-has-pointed-at-this-swarm.staging.example.test';
const HOSTILE = '<img src=x onerror="document.title=\'taken\'">';

const service = (more) => ({
  image: 'busybox:latest',
  restart: 'always',
  stop_grace_period: '1s',
  ...more,
  deploy: {
    update_config: { monitor: '1s' },
    rollback_config: { monitor: '1s' },
    placement: { constraints: ['node.hostname==manager'] },
    ...more.deploy,
  },
});

const says = (text) => ['sh', '-c', `while :; do echo ${text}; sleep 2; done`];
const site = (labels, more) => service({ command: ['httpd', '-f', '-p', '8000', '-h', '/www'], labels, ...more });

exports.shop = (version) => ({
  services: {
    web: site(
      {
        'dev.swarm.domain': 'shop.example.test:8000, shop.example.test/admin:8000, www.example.test:8000',
        'dev.swarm.domain.redirect': 'shop.example.test',
        'dev.swarm.domain.basic-auth@shop.example.test/admin': 'staff',
        'dev.swarm.domain.allow@shop.example.test/admin': '192.0.2.0/24',
        'dev.swarm.domain.access-log': 'true',
      },
      { secrets: ['staff'] },
    ),
    db: service({
      command: says('checkpoint complete'),
      // The shell ignores SIGTERM, so each restart is an outage that the page has time to show.
      stop_grace_period: '3s',
      environment: { DB_PASSWORD: `hunter${version}`, VERSION: String(version) },
      volumes: ['data:/data'],
    }),
    mailer: service({ command: says('mail sent') }),
    report: service({
      command: ['true'],
      restart: 'no',
      deploy: { mode: 'replicated-job', update_config: undefined, rollback_config: undefined, labels: { 'dev.swarm.schedule': '0 3 29 2 *' } },
    }),
  },
  volumes: { data: {} },
  secrets: { staff: { environment: 'STAFF' } },
});

exports.blog = () => ({
  services: { web: site({ 'dev.swarm.domain': 'blog.example.test:8000' }, { volumes: ['posts:/posts'] }) },
  volumes: { posts: {} },
});

exports.news = (version) => ({
  services: {
    web: service({ command: ['sleep', `10000${version}`], deploy: { labels: { 'dev.swarm.update-canary': '1' } } }),
  },
});

/** Has long names, a domain that the CA rejects, a task that cannot start, and data without a backup. */
exports.broken = (directory) => ({
  services: {
    'frontend-server': site(
      { 'dev.swarm.domain': `${LONG_DOMAIN}:8000`, 'dev.swarm.domain.header.X-Note': HOSTILE },
      { volumes: [`${directory}:/files`] },
    ),
    'search-indexer': service({
      command: ['sleep', '100000'],
      deploy: { placement: { constraints: ['node.labels.a-label-that-no-node-has==and-a-value-that-is-long-too'] } },
    }),
  },
});

exports.LONG = LONG;
exports.LONG_DOMAIN = LONG_DOMAIN;
exports.HOSTILE = HOSTILE;
