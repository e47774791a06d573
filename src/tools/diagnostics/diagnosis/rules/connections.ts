import { createAcls } from './remedies/security.ts'
import type { Rule } from './rule.ts'

export const CONNECTION_RULES = {
  'tls-not-enabled': {
    tone: 'bad',
    title: 'Client uses TLS on a plaintext listener',
    cause: 'The client starts a TLS handshake, but the listener has no TLS.',
    remedy: ({ setting }) =>
      `Disable TLS in the client by removing ${setting('security.protocol=SSL')}, or start samsa with \`--tls\`.`,
  },
  'tls-required': {
    tone: 'bad',
    title: 'Client sends plaintext to a TLS listener',
    cause: 'The listener requires TLS, but the client has not enabled it.',
    remedy: ({ setting }) =>
      `Enable TLS in the client with ${setting('security.protocol=SSL')}, and trust the CA certificate of the broker. If the listener also has SASL, the protocol is \`SASL_SSL\`, with a user's credentials.`,
  },
  'tls-handshake-failed': {
    tone: 'bad',
    title: 'TLS handshake failed',
    cause:
      'Possible causes: one side rejects the certificate of the other, or they share no TLS version or cipher suite.',
    remedy: ({ setting }) =>
      `Trust the CA of the broker with ${setting('ssl.truststore.location')}, and connect to a host name in the certificate. Add a client certificate if the listener requires one.`,
  },
  'sasl-not-enabled': {
    tone: 'bad',
    title: 'Client uses SASL on a listener without SASL',
    cause: 'The client sends a SASL handshake that the listener does not expect.',
    remedy: ({ setting }) =>
      `Remove the SASL settings from the client, such as ${setting('security.protocol=SASL_PLAINTEXT')}, or start samsa with \`--user\`.`,
  },
  'sasl-required': {
    tone: 'bad',
    title: 'Client does not authenticate',
    cause: 'The listener requires SASL, but the client has no SASL settings.',
    remedy: ({ setting }) => {
      const name = setting('security.protocol=SASL_PLAINTEXT')
      return [
        `Set ${name}, with a mechanism, a user name and a password.`,
        name.includes('SASL_PLAINTEXT') && 'With TLS, the protocol is `SASL_SSL`.',
      ]
    },
  },
  'sasl-mechanism': {
    tone: 'bad',
    title: 'SASL mechanism is not enabled',
    cause:
      'The client selects a mechanism that is not in `sasl.enabled.mechanisms`. Java and librdkafka default to GSSAPI.',
    remedy: ({ setting }) =>
      `Set ${setting('sasl.mechanism')} in the client to a mechanism that the listener enables.`,
  },
  'authentication-failed': {
    tone: 'bad',
    title: 'Authentication failed',
    cause: 'The user does not exist for this mechanism, or the password or token is wrong.',
    remedy:
      'Correct the credentials in the client, or start samsa with a `--user` option for this user.',
  },
  'not-authorized': {
    tone: 'bad',
    title: 'Client is not authorized',
    cause: 'No ACL allows the operation for this principal, or an ACL denies it.',
    remedy: createAcls,
    absorbs: ['unowned-partition'],
  },
  'controller-listener': {
    tone: 'bad',
    title: 'Client connects to a controller listener',
    cause: 'A controller listener serves the nodes of the cluster, but no producers or consumers.',
    remedy: 'Change the bootstrap address of the client to that of a broker.',
  },
  'unsupported-version': {
    tone: 'bad',
    title: 'API version is not supported',
    cause: 'The client uses a request version that the broker does not serve.',
    remedy:
      'Upgrade the client or remove its fixed protocol version. If the evidence names this setting, you can instead start samsa with `--set samsa.legacy.api.versions.enable=true`.',
  },
  'invalid-request': {
    tone: 'bad',
    title: 'Request is not valid',
    cause: 'The broker received data that it cannot process as a Kafka request.',
    remedy:
      'Correct the mistake that the evidence names. The inspector in the console explains the bytes of each request.',
  },
  'failed-request': {
    tone: 'bad',
    title: 'Request failed',
    cause: 'The broker responded with an error, and no retry has succeeded.',
    remedy:
      'Correct the cause of the error, and send the request again. The protocol reference describes each error code.',
  },
  'no-response': {
    tone: 'bad',
    title: 'Request has no response',
    cause:
      'Possible causes: the broker is paused or overloaded, waits for replicas, or has an injected fault.',
    remedy: ({ command }) =>
      `Check the brokers with ${command('brokers')}, and remove injected faults.`,
  },
  'many-connections': {
    tone: 'info',
    title: 'Client has many open connections',
    cause:
      'Many instances may share this client id, or the application may create clients without closing them.',
    remedy: 'If the number keeps growing, create one client for the process, and reuse it.',
  },
} as const satisfies Record<string, Rule>
