services:
  web:
    configs: [site]
configs:
  site:
    file: site.yml
