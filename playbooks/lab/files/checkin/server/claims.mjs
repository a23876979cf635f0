// The claims of EGI Check-in, by scope.
import { personBySubject, settings } from './settings.mjs';

export const claimsByScope = {
  openid: ['sub'],
  profile: ['name', 'preferred_username'],
  email: ['email', 'email_verified'],
  voperson_id: ['voperson_id'],
  entitlements: ['entitlements'],
  eduperson_entitlement: ['eduperson_entitlement'],
};
export const scopes = [...Object.keys(claimsByScope), 'offline_access'];

function allClaims(person) {
  const claims = {
    sub: person.subject,
    voperson_id: person.subject,
    name: person.name,
    preferred_username: person.name,
    email: `${person.name}@example.org`,
    email_verified: true,
  };
  // With an empty list the claim exists. Without a list there is no claim.
  if (person.entitlements !== undefined) {
    claims.entitlements = person.entitlements;
    claims.eduperson_entitlement = person.entitlements;
  }
  return claims;
}

// Returns a user's claims for the granted scopes, or undefined if the account does not exist.
export function claimsOf(subject, grantedScopes) {
  const person = personBySubject(subject);
  if (!person) return undefined;
  const granted = new Set(grantedScopes.flatMap((scope) => claimsByScope[scope] ?? []));
  return Object.fromEntries(Object.entries(allClaims(person)).filter(([claim]) => granted.has(claim)));
}

// Returns the claims for an access token or ID token. Check-in returns entitlements only from its userinfo endpoint.
export function tokenClaimsOf(subject, grantedScopes, client) {
  const claims = claimsOf(subject, grantedScopes);
  if (!claims || settings.entitlements_in_tokens_of.includes(client)) return claims;
  const { entitlements, eduperson_entitlement: olderName, ...others } = claims;
  return others;
}
