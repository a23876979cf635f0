// Responses in which oidc-provider differs from Keycloak and from EGI's fork of it. tests/keycloak compares both servers.
import { errors } from 'oidc-provider';

import { scopes } from './claims.mjs';

// Keycloak refuses an unknown scope instead of ignoring it, but not in a device login.
export function refuseUnknownScopes(ctx) {
  const requested = ctx.query.scope ?? '';
  if (ctx.oidc.route === 'authorization' && requested.split(' ').some((scope) => scope && !scopes.includes(scope))) {
    throw new errors.InvalidScope(`Invalid scopes: ${requested}`);
  }
}

// Keycloak uses the same error code for a wrong client secret and for a missing device grant.
export async function deviceRefusals(ctx, next) {
  await next();
  if (ctx.oidc?.route !== 'device_authorization' || !ctx.oidc.client) return;
  const refuse = (description) => { ctx.body = { error: 'unauthorized_client', error_description: description }; };
  if (ctx.status === 401) {
    refuse('Invalid client credentials');
  } else if (!ctx.oidc.client.grantTypeAllowed('urn:ietf:params:oauth:grant-type:device_code')) {
    refuse('The Device Authorization Grant is disabled for this client.');
  }
}

// Keycloak's ID tokens have the claim azp too, so the service can refuse them only because of their audience.
export function addIdTokenClaims({ IdToken }) {
  const { payload } = IdToken.prototype;
  IdToken.prototype.payload = async function withClient() {
    return { ...await payload.call(this), azp: this.client.clientId, typ: 'ID' };
  };
}
