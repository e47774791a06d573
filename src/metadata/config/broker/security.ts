import { bool, className, double, int, list, long, password, short, string } from '../config-def.ts'
import { atLeast, between, listOf, nonNull, oneOf, oneOfIgnoringCase } from '../validators.ts'

/** Security settings that Apache Kafka does not have. */
export const samsaSecurityConfigs = {
  'samsa.iam.users': password(null, 'LOW', {
    description:
      'Comma-separated KEY_ID:SECRET pairs for Amazon MSK IAM logins, on listeners that enable AWS_MSK_IAM or OAUTHBEARER. OAUTHBEARER then rejects unsigned tokens. --iam-user sets this.',
  }),
} as const

/** TLS, SASL, delegation tokens and authorization. */
export const securityConfigs = {
  'authorizer.class.name': string('', 'LOW', {
    description: 'Java class name of the authorizer.',
    validator: nonNull,
  }),
  'connections.max.reauth.ms': long(0, 'MEDIUM', {
    description: 'Time in ms within which a SASL client must re-authenticate; 0 for never.',
  }),
  'delegation.token.expiry.check.interval.ms': long(3_600_000, 'LOW', {
    description: 'Interval in ms between checks for expired delegation tokens.',
    validator: atLeast(1),
  }),
  'delegation.token.expiry.time.ms': long(86_400_000, 'MEDIUM', {
    description: 'Time in ms after which a delegation token expires unless it is renewed.',
    validator: atLeast(1),
  }),
  'delegation.token.max.lifetime.ms': long(604_800_000, 'MEDIUM', {
    description: 'Maximum lifetime in ms of a delegation token, including renewals.',
    validator: atLeast(1),
  }),
  'delegation.token.secret.key': password(null, 'MEDIUM', {
    description: 'The secret key for generating and verifying delegation tokens.',
  }),
  'principal.builder.class': className(
    'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder',
    'MEDIUM',
    { description: 'Java class that determines the principal of a client.', update: 'per-broker' },
  ),
  'sasl.client.callback.handler.class': className(null, 'MEDIUM', {
    description: 'Java class of the SASL client callback handler.',
    ignored: true,
  }),
  'sasl.enabled.mechanisms': list(['GSSAPI'], 'MEDIUM', {
    description: 'SASL mechanisms that clients can use.',
    validator: listOf({ emptyAllowed: true }),
    update: 'per-broker',
  }),
  'sasl.jaas.config': password(null, 'MEDIUM', {
    description: 'JAAS login context for SASL.',
    update: 'per-broker',
  }),
  'sasl.kerberos.kinit.cmd': string('/usr/bin/kinit', 'MEDIUM', {
    description: 'Path of kinit.',
    update: 'per-broker',
    ignored: true,
  }),
  'sasl.kerberos.min.time.before.relogin': long(60_000, 'MEDIUM', {
    description: 'Minimum time in ms between Kerberos ticket renewals.',
    update: 'per-broker',
    ignored: true,
  }),
  'sasl.kerberos.principal.to.local.rules': list(['DEFAULT'], 'MEDIUM', {
    description: 'Rules that map Kerberos principals to short names.',
    validator: listOf({ emptyAllowed: true }),
    update: 'per-broker',
    ignored: true,
  }),
  'sasl.kerberos.service.name': string(null, 'MEDIUM', {
    description: 'The Kerberos service name of the brokers.',
    update: 'per-broker',
    ignored: true,
  }),
  'sasl.kerberos.ticket.renew.jitter': double(0.05, 'MEDIUM', {
    description: 'Random fraction added to the ticket renewal time.',
    update: 'per-broker',
    ignored: true,
  }),
  'sasl.kerberos.ticket.renew.window.factor': double(0.8, 'MEDIUM', {
    description: 'Fraction of its lifetime after which a ticket is renewed.',
    update: 'per-broker',
    ignored: true,
  }),
  'sasl.login.callback.handler.class': className(null, 'MEDIUM', {
    description: 'Java class of the SASL login callback handler.',
  }),
  'sasl.login.class': className(null, 'MEDIUM', {
    description: 'Java class that implements the SASL login.',
    ignored: true,
  }),
  'sasl.login.connect.timeout.ms': int(null, 'LOW', {
    description: 'Connection timeout in ms for the authentication provider.',
    ignored: true,
  }),
  'sasl.login.read.timeout.ms': int(null, 'LOW', {
    description: 'Read timeout in ms for the authentication provider.',
    ignored: true,
  }),
  'sasl.login.refresh.buffer.seconds': short(300, 'MEDIUM', {
    description: 'Minimum time in seconds between the refresh of a credential and its expiry.',
    update: 'per-broker',
    ignored: true,
  }),
  'sasl.login.refresh.min.period.seconds': short(60, 'MEDIUM', {
    description: 'Minimum time in seconds between credential refreshes.',
    update: 'per-broker',
    ignored: true,
  }),
  'sasl.login.refresh.window.factor': double(0.8, 'MEDIUM', {
    description: 'Fraction of its lifetime after which a credential is refreshed.',
    update: 'per-broker',
    ignored: true,
  }),
  'sasl.login.refresh.window.jitter': double(0.05, 'MEDIUM', {
    description: 'Random fraction added to the credential refresh time.',
    update: 'per-broker',
    ignored: true,
  }),
  'sasl.login.retry.backoff.max.ms': long(10_000, 'LOW', {
    description: 'Maximum delay in ms between login attempts.',
    ignored: true,
  }),
  'sasl.login.retry.backoff.ms': long(100, 'LOW', {
    description: 'Initial delay in ms between login attempts.',
    ignored: true,
  }),
  'sasl.mechanism.controller.protocol': string('GSSAPI', 'HIGH', {
    description: 'SASL mechanism for connections to controllers.',
  }),
  'sasl.mechanism.inter.broker.protocol': string('GSSAPI', 'MEDIUM', {
    description: 'SASL mechanism for connections between brokers.',
    update: 'per-broker',
  }),
  'sasl.oauthbearer.allow.unverified.audience': bool(false, 'MEDIUM', {
    description:
      'Whether signed tokens with any audience are accepted if no expected audience is set.',
  }),
  'sasl.oauthbearer.allow.unverified.issuer': bool(false, 'MEDIUM', {
    description:
      'Whether signed tokens from any issuer are accepted if no expected issuer is set. If this setting is omitted, samsa treats it as true.',
  }),
  'sasl.oauthbearer.assertion.algorithm': string('RS256', 'MEDIUM', {
    description: 'Signature algorithm for OAuth assertions.',
    validator: oneOfIgnoringCase('ES256', 'RS256'),
    ignored: true,
  }),
  'sasl.oauthbearer.assertion.claim.aud': string(null, 'MEDIUM', {
    description: 'The aud claim of OAuth assertions.',
    ignored: true,
  }),
  'sasl.oauthbearer.assertion.claim.exp.seconds': int(300, 'LOW', {
    description: 'Lifetime in seconds of an OAuth assertion.',
    validator: between(0, 86_400),
    ignored: true,
  }),
  'sasl.oauthbearer.assertion.claim.iss': string(null, 'MEDIUM', {
    description: 'The iss claim of OAuth assertions.',
    ignored: true,
  }),
  'sasl.oauthbearer.assertion.claim.jti.include': bool(false, 'MEDIUM', {
    description: 'Whether OAuth assertions include a jti claim.',
    ignored: true,
  }),
  'sasl.oauthbearer.assertion.claim.nbf.seconds': int(60, 'LOW', {
    description: 'Number of seconds by which the nbf claim of an OAuth assertion is backdated.',
    validator: between(0, 3600),
    ignored: true,
  }),
  'sasl.oauthbearer.assertion.claim.sub': string(null, 'MEDIUM', {
    description: 'The sub claim of OAuth assertions.',
    ignored: true,
  }),
  'sasl.oauthbearer.assertion.file': string(null, 'MEDIUM', {
    description: 'File that contains a pre-generated OAuth assertion.',
    ignored: true,
  }),
  'sasl.oauthbearer.assertion.private.key.file': string(null, 'MEDIUM', {
    description: 'File that contains the private key for signing OAuth assertions.',
    ignored: true,
  }),
  'sasl.oauthbearer.assertion.private.key.passphrase': password(null, 'MEDIUM', {
    description: 'Passphrase of the private key for OAuth assertions.',
    ignored: true,
  }),
  'sasl.oauthbearer.assertion.template.file': string(null, 'MEDIUM', {
    description: 'File with headers and claims of OAuth assertions.',
    ignored: true,
  }),
  'sasl.oauthbearer.client.credentials.client.id': string(null, 'MEDIUM', {
    description: 'The OAuth client id.',
  }),
  'sasl.oauthbearer.client.credentials.client.secret': password(null, 'MEDIUM', {
    description: 'The OAuth client secret.',
  }),
  'sasl.oauthbearer.clock.skew.seconds': int(30, 'LOW', {
    description: 'Allowed clock skew in seconds when validating OAuth tokens.',
  }),
  'sasl.oauthbearer.expected.audience': list([], 'HIGH', {
    description: 'Accepted audiences of OAuth tokens.',
    validator: listOf({ emptyAllowed: true }),
  }),
  'sasl.oauthbearer.expected.issuer': string(null, 'HIGH', {
    description: 'Required issuer of OAuth tokens.',
  }),
  'sasl.oauthbearer.jwks.endpoint.refresh.ms': long(3_600_000, 'LOW', {
    description: 'Interval in ms at which the JSON Web Key Set (JWKS) is refreshed.',
  }),
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms': long(10_000, 'LOW', {
    description: 'Maximum delay in ms between attempts to fetch the JWKS.',
    ignored: true,
  }),
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.ms': long(100, 'LOW', {
    description: 'Initial delay in ms between attempts to fetch the JWKS.',
    ignored: true,
  }),
  'sasl.oauthbearer.jwks.endpoint.url': string(null, 'MEDIUM', {
    description: 'URL of the JWKS for verifying OAuth tokens.',
  }),
  'sasl.oauthbearer.jwt.retriever.class': className(
    'org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever',
    'MEDIUM',
    { description: 'Java class that retrieves OAuth tokens.', ignored: true },
  ),
  'sasl.oauthbearer.jwt.validator.class': className(
    'org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator',
    'MEDIUM',
    { description: 'Java class that validates OAuth tokens.', ignored: true },
  ),
  'sasl.oauthbearer.scope': string(null, 'MEDIUM', {
    description: 'The scope to request for OAuth tokens.',
  }),
  'sasl.oauthbearer.scope.claim.name': string('scope', 'LOW', {
    description: 'Name of the token claim that contains the scope.',
  }),
  'sasl.oauthbearer.sub.claim.name': string('sub', 'LOW', {
    description: 'Name of the token claim that contains the subject.',
  }),
  'sasl.oauthbearer.token.endpoint.url': string(null, 'MEDIUM', {
    description: 'URL from which OAuth tokens are retrieved.',
  }),
  'sasl.server.callback.handler.class': className(null, 'MEDIUM', {
    description: 'Java class of the SASL server callback handler.',
  }),
  'sasl.server.max.receive.size': int(524_288, 'MEDIUM', {
    description: 'Maximum size in bytes of a request before SASL authentication.',
  }),
  'security.inter.broker.protocol': string('PLAINTEXT', 'MEDIUM', {
    description:
      'Security protocol between brokers, used if inter.broker.listener.name is not set.',
    validator: oneOf('PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'),
  }),
  'security.providers': string(null, 'LOW', {
    description: 'Java classes that provide security algorithms.',
    ignored: true,
  }),
  'ssl.allow.dn.changes': bool(false, 'LOW', {
    description: 'Whether a certificate update can change the distinguished name.',
  }),
  'ssl.allow.san.changes': bool(false, 'LOW', {
    description: 'Whether a certificate update can remove subject alternative names.',
  }),
  'ssl.cipher.suites': list([], 'MEDIUM', {
    description: 'Enabled TLS cipher suites.',
    validator: listOf({ emptyAllowed: true }),
    update: 'per-broker',
  }),
  'ssl.client.auth': string('none', 'MEDIUM', {
    description: 'Whether clients need a certificate: required, requested or none.',
    validator: oneOf('required', 'requested', 'none'),
    update: 'per-broker',
  }),
  'ssl.enabled.protocols': list(['TLSv1.2', 'TLSv1.3'], 'MEDIUM', {
    description: 'Enabled TLS versions.',
    validator: listOf({ emptyAllowed: true }),
    update: 'per-broker',
  }),
  'ssl.endpoint.identification.algorithm': string('https', 'LOW', {
    description: 'Algorithm for verifying the host name of a server; empty disables verification.',
    update: 'per-broker',
  }),
  'ssl.engine.factory.class': className(null, 'LOW', {
    description: 'Java class that creates SSL engines.',
    update: 'per-broker',
  }),
  'ssl.key.password': password(null, 'MEDIUM', {
    description: 'Password of the private key.',
    update: 'per-listener',
  }),
  'ssl.keymanager.algorithm': string('SunX509', 'MEDIUM', {
    description: 'Algorithm of the key manager.',
    update: 'per-broker',
    ignored: true,
  }),
  'ssl.keystore.certificate.chain': password(null, 'MEDIUM', {
    description: 'Certificate chain in PEM format.',
    update: 'per-listener',
  }),
  'ssl.keystore.key': password(null, 'MEDIUM', {
    description: 'Private key in PEM format.',
    update: 'per-listener',
  }),
  'ssl.keystore.location': string(null, 'MEDIUM', {
    description: 'Path of the keystore file.',
    update: 'per-listener',
  }),
  'ssl.keystore.password': password(null, 'MEDIUM', {
    description: 'Password of the keystore.',
    update: 'per-listener',
  }),
  'ssl.keystore.type': string('JKS', 'MEDIUM', {
    description: 'Format of the keystore.',
    update: 'per-listener',
  }),
  'ssl.principal.mapping.rules': string('DEFAULT', 'LOW', {
    description: 'Rules that map the distinguished names of client certificates to short names.',
  }),
  'ssl.protocol': string('TLSv1.3', 'MEDIUM', {
    description: 'TLS version used to create the SSL context.',
    update: 'per-broker',
  }),
  'ssl.provider': string(null, 'MEDIUM', {
    description: 'Security provider for TLS.',
    update: 'per-broker',
    ignored: true,
  }),
  'ssl.secure.random.implementation': string(null, 'LOW', {
    description: 'Random number generator for TLS.',
    update: 'per-broker',
    ignored: true,
  }),
  'ssl.trustmanager.algorithm': string('PKIX', 'MEDIUM', {
    description: 'Algorithm of the trust manager.',
    update: 'per-broker',
    ignored: true,
  }),
  'ssl.truststore.certificates': password(null, 'MEDIUM', {
    description: 'Trusted certificates in PEM format.',
    update: 'per-listener',
  }),
  'ssl.truststore.location': string(null, 'MEDIUM', {
    description: 'Path of the truststore file.',
    update: 'per-listener',
  }),
  'ssl.truststore.password': password(null, 'MEDIUM', {
    description: 'Password of the truststore.',
    update: 'per-listener',
  }),
  'ssl.truststore.type': string('JKS', 'MEDIUM', {
    description: 'Format of the truststore.',
    update: 'per-listener',
  }),
}
