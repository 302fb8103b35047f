// The page itself, and the few that people see who are not signed in.
const page = (title, body, head = "") => `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${title}</title>
<link rel="icon" href="/icon.svg">
<link rel="stylesheet" href="/dashboard.css">${head}
</head>
<body>
${body}
</body>
</html>
`;

const card = (heading, text, lead = "Or sign in") => `<main class="door">
<img src="/icon.svg" alt="" width="40" height="40">
<h1>${heading}</h1>
${text}
<div class="credential">
<label for="credential">${lead} with the file from <code>swarm user create</code></label>
<input id="credential" type="file">
<p id="credential-error" role="alert" class="wrong" hidden></p>
</div>
</main>
<script type="module" src="/sign-in.js"></script>`;

const form = `<form method="post" action="/sign-in">
<label for="password">Password</label>
<input id="password" name="password" type="password" autocomplete="current-password" required autofocus>
<button class="primary">Sign in</button>
</form>`;

export const pages = {
  "index.html": page(
    "Swarm",
    `<div id="app"><p class="loading">Loading…</p></div>
<noscript><p class="loading">The dashboard needs JavaScript.</p></noscript>`,
    `\n<script type="module" src="/dashboard.js"></script>`,
  ),
  "forward.html": page(
    "Swarm",
    `<p class="loading"><a href="/">Go to the dashboard</a></p>`,
    `\n<meta http-equiv="refresh" content="0;url=/">`,
  ),
  "link.html": page(
    "Swarm: new link required",
    card(
      "A new link is required",
      `<p>Each dashboard link can be used only once. Press Enter in the terminal that runs <code>swarm
dashboard</code>, or restart that command, and open the link that it prints.</p>`,
    ),
  ),
  "ended.html": page(
    "Swarm: sign in",
    card(
      "Your session has ended",
      `<p>If your credential has expired, an administrator can replace it with <code>swarm user renew NAME</code>.
<a href="/sign-in">Other ways to sign in</a></p>`,
      "Sign in",
    ),
  ),
  "sign-in.html": page("Swarm: sign in", card("Swarm", form)),
  "users.html": page("Swarm: sign in", card("Swarm", "", "Sign in")),
  "wrong.html": page(
    "Swarm: sign in",
    card("Swarm", `<p role="alert" class="wrong">Incorrect password.</p>\n${form}`),
  ),
  "too-many.html": page(
    "Swarm: sign in",
    card(
      "Swarm",
      `<p role="alert" class="wrong">Too many failed sign-in attempts from your address. Try again in a
minute.</p>\n${form}`,
    ),
  ),
};
