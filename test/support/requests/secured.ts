/** The super user. */
export const ADMIN = 'admin'

export const passwordOf = (user: string): string => `${user}-secret`

/** Returns the configs that enable SASL/PLAIN on a listener. */
function withPlain(listener: string, users: readonly string[]): Record<string, string> {
  const all = new Set([ADMIN, ...users])
  const entries = [...all].map((user) => `user_${user}="${passwordOf(user)}"`)
  const login = `username="${ADMIN}" password="${passwordOf(ADMIN)}"`
  return {
    'sasl.enabled.mechanisms': 'PLAIN',
    [`listener.name.${listener}.plain.sasl.jaas.config`]: [
      'org.apache.kafka.common.security.plain.PlainLoginModule required',
      login,
      `${entries.join(' ')};`,
    ].join(' '),
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': `User:${ADMIN};User:ANONYMOUS`,
  }
}

/**
 * Returns the configs for a broker that authenticates clients and enforces ACLs. It connects to its
 * controller as the anonymous super user.
 */
export const secured = (users: readonly string[]): Record<string, string> => ({
  ...withPlain('plaintext', users),
  'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT',
  'inter.broker.listener.name': 'PLAINTEXT',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
})

/** Returns the configs that require authentication on the controller listener only. */
export const securedController = (users: readonly string[]): Record<string, string> => ({
  ...withPlain('controller', users),
  'listener.security.protocol.map': 'CONTROLLER:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT',
  'sasl.mechanism.controller.protocol': 'PLAIN',
})
