// The lab's Check-in: a certified OpenID provider with the claims and token formats of EGI Check-in.
import { execFileSync } from 'node:child_process';
import { createHash, timingSafeEqual } from 'node:crypto';
import { createServer } from 'node:https';

import { Provider } from 'oidc-provider';

import { configuration, routes } from './configuration.mjs';
import { acceptEmptySecret } from './empty-secret.mjs';
import { interaction } from './interaction.mjs';
import { readKeys } from './keys.mjs';
import { addIdTokenClaims, deviceRefusals } from './like-keycloak.mjs';
import { settings, tls } from './settings.mjs';
import { removeExpired } from './store.mjs';
import { userinfo } from './userinfo.mjs';

const HOUR = 3600 * 1000;
const keys = readKeys();
const provider = new Provider(settings.issuer, configuration(keys));

// The settings have only the hash of a client's secret.
provider.Client.prototype.compareClientSecret = function compareClientSecret(secret) {
  const actual = createHash('sha256').update(secret).digest();
  const expected = Buffer.from(this.clientSecret, 'hex');
  return expected.length === actual.length && timingSafeEqual(actual, expected);
};
provider.on('server_error', (ctx, error) => console.error(ctx.method, ctx.path, error));
addIdTokenClaims(provider);
provider.use(deviceRefusals);
provider.use(acceptEmptySecret);
provider.use(userinfo(settings.issuer, routes.userinfo, keys));
provider.use(interaction(provider));

const { pathname } = new URL(settings.issuer);
const answer = provider.callback();
const server = createServer(tls, (request, response) => {
  if (!request.url.startsWith(`${pathname}/`)) {
    response.writeHead(404).end();
    return;
  }
  // oidc-provider reads its mount path from originalUrl.
  request.originalUrl = request.url;
  request.url = request.url.slice(pathname.length);
  answer(request, response);
});

removeExpired();
setInterval(removeExpired, HOUR).unref();
server.listen({ port: settings.port, host: settings.address }, () => {
  console.log(`${settings.issuer} signs with key ${keys.signing[0].kid}`);
  if (process.env.NOTIFY_SOCKET) execFileSync('systemd-notify', ['--ready']);
});
process.on('SIGTERM', () => {
  server.close(() => process.exit(0));
  server.closeAllConnections();
});
