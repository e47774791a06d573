import type { securityConfigs } from '../broker/security.js'

export const securityDocumentation: Readonly<Record<keyof typeof securityConfigs, string>> = {
  'authorizer.class.name': 'Java class name of the authorizer.',
  'connections.max.reauth.ms':
    'Time in ms within which a SASL client must re-authenticate; 0 for never.',
  'delegation.token.expiry.check.interval.ms':
    'Interval in ms between checks for expired delegation tokens.',
  'delegation.token.expiry.time.ms':
    'Time in ms after which a delegation token expires unless it is renewed.',
  'delegation.token.max.lifetime.ms':
    'Maximum lifetime in ms of a delegation token, including renewals.',
  'delegation.token.secret.key': 'The secret key for generating and verifying delegation tokens.',
  'principal.builder.class': 'Java class that determines the principal of a client.',
  'sasl.client.callback.handler.class': 'Java class of the SASL client callback handler.',
  'sasl.enabled.mechanisms': 'SASL mechanisms that clients can use.',
  'sasl.jaas.config': 'JAAS login context for SASL.',
  'sasl.kerberos.kinit.cmd': 'Path of kinit.',
  'sasl.kerberos.min.time.before.relogin': 'Minimum time in ms between Kerberos ticket renewals.',
  'sasl.kerberos.principal.to.local.rules': 'Rules that map Kerberos principals to short names.',
  'sasl.kerberos.service.name': 'The Kerberos service name of the brokers.',
  'sasl.kerberos.ticket.renew.jitter': 'Random fraction added to the ticket renewal time.',
  'sasl.kerberos.ticket.renew.window.factor':
    'Fraction of its lifetime after which a ticket is renewed.',
  'sasl.login.callback.handler.class': 'Java class of the SASL login callback handler.',
  'sasl.login.class': 'Java class that implements the SASL login.',
  'sasl.login.connect.timeout.ms': 'Connection timeout in ms for the authentication provider.',
  'sasl.login.read.timeout.ms': 'Read timeout in ms for the authentication provider.',
  'sasl.login.refresh.buffer.seconds':
    'Minimum time in seconds between the refresh of a credential and its expiry.',
  'sasl.login.refresh.min.period.seconds': 'Minimum time in seconds between credential refreshes.',
  'sasl.login.refresh.window.factor':
    'Fraction of its lifetime after which a credential is refreshed.',
  'sasl.login.refresh.window.jitter': 'Random fraction added to the credential refresh time.',
  'sasl.login.retry.backoff.max.ms': 'Maximum delay in ms between login attempts.',
  'sasl.login.retry.backoff.ms': 'Initial delay in ms between login attempts.',
  'sasl.mechanism.controller.protocol': 'SASL mechanism for connections to controllers.',
  'sasl.mechanism.inter.broker.protocol': 'SASL mechanism for connections between brokers.',
  'sasl.oauthbearer.allow.unverified.audience':
    'Whether signed tokens with any audience are accepted if no expected audience is set.',
  'sasl.oauthbearer.allow.unverified.issuer':
    'Whether signed tokens from any issuer are accepted if no expected issuer is set. They are, unless this is explicitly false.',
  'sasl.oauthbearer.assertion.algorithm': 'Signature algorithm for OAuth assertions.',
  'sasl.oauthbearer.assertion.claim.aud': 'The aud claim of OAuth assertions.',
  'sasl.oauthbearer.assertion.claim.exp.seconds': 'Lifetime in seconds of an OAuth assertion.',
  'sasl.oauthbearer.assertion.claim.iss': 'The iss claim of OAuth assertions.',
  'sasl.oauthbearer.assertion.claim.jti.include': 'Whether OAuth assertions include a jti claim.',
  'sasl.oauthbearer.assertion.claim.nbf.seconds':
    'Number of seconds by which the nbf claim of an OAuth assertion is backdated.',
  'sasl.oauthbearer.assertion.claim.sub': 'The sub claim of OAuth assertions.',
  'sasl.oauthbearer.assertion.file': 'File that contains a pre-generated OAuth assertion.',
  'sasl.oauthbearer.assertion.private.key.file':
    'File that contains the private key for signing OAuth assertions.',
  'sasl.oauthbearer.assertion.private.key.passphrase':
    'Passphrase of the private key for OAuth assertions.',
  'sasl.oauthbearer.assertion.template.file': 'File with headers and claims of OAuth assertions.',
  'sasl.oauthbearer.client.credentials.client.id': 'The OAuth client id.',
  'sasl.oauthbearer.client.credentials.client.secret': 'The OAuth client secret.',
  'sasl.oauthbearer.clock.skew.seconds':
    'Allowed clock skew in seconds when validating OAuth tokens.',
  'sasl.oauthbearer.expected.audience': 'Accepted audiences of OAuth tokens.',
  'sasl.oauthbearer.expected.issuer': 'Required issuer of OAuth tokens.',
  'sasl.oauthbearer.jwks.endpoint.refresh.ms':
    'Interval in ms at which the JSON Web Key Set (JWKS) is refreshed.',
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms':
    'Maximum delay in ms between attempts to fetch the JWKS.',
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.ms':
    'Initial delay in ms between attempts to fetch the JWKS.',
  'sasl.oauthbearer.jwks.endpoint.url': 'URL of the JWKS for verifying OAuth tokens.',
  'sasl.oauthbearer.jwt.retriever.class': 'Java class that retrieves OAuth tokens.',
  'sasl.oauthbearer.jwt.validator.class': 'Java class that validates OAuth tokens.',
  'sasl.oauthbearer.scope': 'The scope to request for OAuth tokens.',
  'sasl.oauthbearer.scope.claim.name': 'Name of the token claim that contains the scope.',
  'sasl.oauthbearer.sub.claim.name': 'Name of the token claim that contains the subject.',
  'sasl.oauthbearer.token.endpoint.url': 'URL from which OAuth tokens are retrieved.',
  'sasl.server.callback.handler.class': 'Java class of the SASL server callback handler.',
  'sasl.server.max.receive.size': 'Maximum size in bytes of a request before SASL authentication.',
  'security.inter.broker.protocol':
    'Security protocol between brokers, used if inter.broker.listener.name is not set.',
  'security.providers': 'Java classes that provide security algorithms.',
  'ssl.allow.dn.changes': 'Whether a certificate update can change the distinguished name.',
  'ssl.allow.san.changes': 'Whether a certificate update can remove subject alternative names.',
  'ssl.cipher.suites': 'Enabled TLS cipher suites.',
  'ssl.client.auth': 'Whether clients need a certificate: required, requested or none.',
  'ssl.enabled.protocols': 'Enabled TLS versions.',
  'ssl.endpoint.identification.algorithm':
    'Algorithm for verifying the host name of a server; empty disables verification.',
  'ssl.engine.factory.class': 'Java class that creates SSL engines.',
  'ssl.key.password': 'Password of the private key.',
  'ssl.keymanager.algorithm': 'Algorithm of the key manager.',
  'ssl.keystore.certificate.chain': 'Certificate chain in PEM format.',
  'ssl.keystore.key': 'Private key in PEM format.',
  'ssl.keystore.location': 'Path of the keystore file.',
  'ssl.keystore.password': 'Password of the keystore.',
  'ssl.keystore.type': 'Format of the keystore.',
  'ssl.principal.mapping.rules':
    'Rules that map the distinguished names of client certificates to short names.',
  'ssl.protocol': 'TLS version used to create the SSL context.',
  'ssl.provider': 'Security provider for TLS.',
  'ssl.secure.random.implementation': 'Random number generator for TLS.',
  'ssl.trustmanager.algorithm': 'Algorithm of the trust manager.',
  'ssl.truststore.certificates': 'Trusted certificates in PEM format.',
  'ssl.truststore.location': 'Path of the truststore file.',
  'ssl.truststore.password': 'Password of the truststore.',
  'ssl.truststore.type': 'Format of the truststore.',
}
