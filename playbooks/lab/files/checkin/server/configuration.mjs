// Configures oidc-provider with the paths, claims and access tokens of EGI Check-in, which is a Keycloak.
import { claimsByScope, scopes, tokenClaimsOf } from './claims.mjs';
import { publicKeys } from './keys.mjs';
import { refuseUnknownScopes } from './like-keycloak.mjs';
import * as pages from './pages.mjs';
import { personBySubject, settings } from './settings.mjs';
import { Store } from './store.mjs';

const path = new URL(settings.issuer).pathname;
// oidc-provider issues JWT access tokens only for a resource server. So all clients get tokens for this one.
const resource = `${settings.issuer}/any-service`;
export const routes = {
  authorization: '/protocol/openid-connect/auth',
  token: '/protocol/openid-connect/token',
  jwks: '/protocol/openid-connect/certs',
  userinfo: '/protocol/openid-connect/userinfo',
  revocation: '/protocol/openid-connect/revoke',
  end_session: '/protocol/openid-connect/logout',
  device_authorization: '/protocol/openid-connect/auth/device',
  code_verification: '/device',
};

// As at Check-in, users do not have to confirm a client's access.
async function grantWithoutConsent(ctx) {
  const { client, provider, session, result } = ctx.oidc;
  const known = result?.consent?.grantId ?? session.grantIdFor(client.clientId);
  const grant = (known && await provider.Grant.find(known))
    || new provider.Grant({ accountId: session.accountId, clientId: client.clientId });
  grant.addOIDCScope(scopes.join(' '));
  grant.addResourceScope(resource, scopes.join(' '));
  await grant.save();
  return grant;
}

async function findAccount(ctx, subject) {
  if (!personBySubject(subject)) return undefined;
  return {
    accountId: subject,
    claims: async (use, scope) => tokenClaimsOf(subject, scope.split(' '), ctx.oidc.client.clientId),
  };
}

// Converts an access token of oidc-provider to the form of Keycloak.
function likeKeycloak(ctx, token, jwt) {
  const { client_id: azp, ...claims } = jwt.payload;
  jwt.header = { typ: 'JWT' };
  // Check-in's tokens have no audience. oidc-provider requires one, so set a value that JSON.stringify omits.
  jwt.payload = { ...claims, azp, typ: 'Bearer', aud: { toJSON: () => undefined } };
  // A service account has a subject of its own, not the name of its client.
  if (token.kind === 'ClientCredentials') Object.assign(jwt.payload, { sub: settings.service_accounts[azp], client_id: azp });
}

export function configuration(keys) {
  return {
    adapter: Store,
    clients: settings.clients,
    claims: claimsByScope,
    scopes,
    extraParams: { scope: refuseUnknownScopes },
    findAccount,
    loadExistingGrant: grantWithoutConsent,
    extraTokenClaims: async (ctx, token) => tokenClaimsOf(token.accountId, token.scope?.split(' ') ?? [], token.clientId),
    conformIdTokenClaims: false, // ID tokens have the claims of the scopes too, not only userinfo
    cookies: { keys: keys.cookies },
    jwks: { keys: keys.signing },
    routes,
    responseTypes: ['code'],
    clientAuthMethods: ['none', 'client_secret_basic', 'client_secret_post'],
    discovery: { userinfo_endpoint: `${settings.issuer}${routes.userinfo}` },
    interactions: { url: async (ctx, interaction) => `${path}/interaction/${interaction.uid}` },
    issueRefreshToken: async (ctx, client) => client.grantTypeAllowed('refresh_token'),
    rotateRefreshToken: false,
    expiresWithSession: () => false,
    renderError: async (ctx, out) => pages.failure(ctx, out.error_description ?? out.error),
    ttl: {
      AccessToken: settings.access_token_lifetime,
      ClientCredentials: settings.access_token_lifetime,
      IdToken: settings.access_token_lifetime,
      AuthorizationCode: 60,
      DeviceCode: 600,
      Grant: 30 * 86400,
      Interaction: 3600,
      RefreshToken: 30 * 86400,
      Session: 86400,
    },
    features: {
      clientCredentials: { enabled: true },
      devInteractions: { enabled: false },
      dPoP: { enabled: false },
      pushedAuthorizationRequests: { enabled: false },
      deviceFlow: {
        enabled: true,
        charset: 'base-20',
        mask: '****-****',
        userCodeInputSource: async (ctx, form, out, error) => pages.enterCode(ctx, form, error),
        userCodeConfirmSource: async (ctx, form, client, device, code) => pages.confirmCode(ctx, form, client.clientId, code),
        successSource: async (ctx) => pages.deviceDone(ctx),
      },
      resourceIndicators: {
        enabled: true,
        defaultResource: async () => resource,
        useGrantedResource: async () => true,
        getResourceServerInfo: async () => ({
          scope: scopes.join(' '),
          accessTokenFormat: 'jwt',
          accessTokenTTL: settings.access_token_lifetime,
          jwt: { sign: { alg: 'RS256', kid: publicKeys(keys).keys[0].kid } },
        }),
      },
      revocation: { enabled: true },
      rpInitiatedLogout: { enabled: true },
      // oidc-provider's own endpoint accepts only opaque tokens; see userinfo.mjs.
      userinfo: { enabled: false },
    },
    formats: { customizers: { jwt: likeKeycloak } },
  };
}
