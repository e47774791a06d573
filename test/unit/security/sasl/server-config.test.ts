import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { silentLogger } from '../../../../src/env/logger.ts'
import { systemRandom } from '../../../../src/env/random.ts'
import { systemClocks } from '../../../../src/env/time/clock.ts'
import { BrokerConfig } from '../../../../src/metadata/config/broker-config.ts'
import { singleNodeProperties } from '../../../../src/metadata/config/defaults.ts'
import {
  nodeLogin,
  reportUnusedIamUsers,
  saslServer,
  serverModules,
} from '../../../../src/security/sasl/server-config.ts'
import { containing } from '../../../support/assert-match.ts'
import { temporaryDirectory } from '../../../support/teardown.ts'

const MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule'
const PREFIX = 'listener.name.outside.plain.'
const environment = {
  clocks: systemClocks,
  random: systemRandom,
  logger: silentLogger,
  credentials: { scram: () => undefined, token: () => undefined },
}

const configOf = (settings: Readonly<Record<string, string>>): BrokerConfig =>
  new BrokerConfig(new Map([...singleNodeProperties, ...Object.entries(settings)]))
const serverOf = (settings: Readonly<Record<string, string>>) =>
  saslServer(configOf(settings), 'OUTSIDE', environment)

t.test('rejects unusable SASL settings with a reason', async (t) => {
  const plain = { 'sasl.enabled.mechanisms': 'PLAIN' }
  const good = `${MODULE} required user_alice="secret";`
  t.throws(() => serverOf({}), /is not set for listener OUTSIDE and defaults to GSSAPI; only PLAIN/)
  t.throws(() => serverOf({ 'sasl.enabled.mechanisms': 'GSSAPI' }), /includes GSSAPI; only PLAIN/)
  t.throws(() => serverOf({ ...plain, 'sasl.jaas.config': good }), /Could not find a 'KafkaServer'/)
  const jaas = `${PREFIX}sasl.jaas.config`
  const unended = { ...plain, [jaas]: good.slice(0, -1) }
  t.throws(() => serverOf(unended), {
    message: `JAAS config entry not terminated by semi-colon (${jaas})`,
  })
  t.throws(() => serverOf({ ...plain, [jaas]: 'a.B required;' }), /No LoginModule found for a.B/)
  const handler = { [`${PREFIX}sasl.server.callback.handler.class`]: 'a.B' }
  t.throws(() => serverOf({ ...plain, [jaas]: good, ...handler }), /cannot load Java classes/)
  t.strictSame(serverOf({ ...plain, [jaas]: good }).mechanismNames, ['PLAIN'])
})

t.test('recognizes the OAUTHBEARER handler classes of Kafka', async (t) => {
  const prefix = 'listener.name.outside.oauthbearer.sasl.'
  const oauth = 'org.apache.kafka.common.security.oauthbearer.OAuthBearer'
  const settings = {
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
    [`${prefix}jaas.config`]: `${oauth}LoginModule required;`,
  }
  const signed = `${prefix}server.callback.handler.class`
  const issued = `${prefix}login.callback.handler.class`
  t.doesNotThrow(() => serverOf(settings))
  t.throws(
    () => serverOf({ ...settings, [signed]: `${oauth}ValidatorCallbackHandler` }),
    /jwks.endpoint.url is required/,
  )
  const loginWith = (handler: string) => () =>
    nodeLogin(configOf({ ...settings, [issued]: handler }), 'OUTSIDE', 'OAUTHBEARER', environment)
  t.throws(loginWith(`${oauth}LoginCallbackHandler`), /token.endpoint.url is required/)
  t.throws(loginWith('a.B'), /cannot load Java classes/)
  const internals = 'org.apache.kafka.common.security.oauthbearer.internals'
  const unsecured = `${internals}.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler`
  t.doesNotThrow(() => serverOf({ ...settings, [signed]: unsecured }), 'the default handler')
  const ofPlain = 'org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler'
  t.throws(() => serverOf({ ...settings, [signed]: ofPlain }), /cannot load Java classes/)
})

t.test('a listener without sasl.jaas.config uses the JAAS file', async (t) => {
  const file = join(temporaryDirectory(t), 'jaas.conf')
  writeFileSync(
    file,
    `KafkaServer { ${MODULE} required username="all"; };
     inside.KafkaServer { ${MODULE} required username="inside"; };`,
  )
  const config = configOf({ 'java.security.auth.login.config': file })
  const userAt = (listener: string) =>
    serverModules(config, listener, 'PLAIN')[0]!.options.get('username')
  t.equal(userAt('OUTSIDE'), 'all')
  t.equal(userAt('INSIDE'), 'inside')
  const missing = configOf({ 'java.security.auth.login.config': `${file}x` })
  t.throws(() => serverModules(missing, 'OUTSIDE', 'PLAIN'), /ENOENT/)
})

t.test('OAUTHBEARER cannot share a JAAS section with other modules', async (t) => {
  const file = join(temporaryDirectory(t), 'jaas.conf')
  const oauth = 'org.apache.kafka.common.security.oauthbearer.OAuthBearer'
  writeFileSync(
    file,
    `KafkaServer { ${MODULE} required user_alice="secret";
       ${oauth}LoginModule required unsecuredValidatorRequiredScope="orders"; };`,
  )
  const settings = { 'java.security.auth.login.config': file }
  const handler = 'listener.name.outside.oauthbearer.sasl.server.callback.handler.class'
  const isRefused = { message: /^Must supply exactly 1 non-null JAAS .* \(size was 2\)/ }
  const both = { ...settings, 'sasl.enabled.mechanisms': 'PLAIN,OAUTHBEARER' }
  t.throws(() => serverOf(both), isRefused)
  t.throws(() => serverOf({ ...both, [handler]: `${oauth}ValidatorCallbackHandler` }), isRefused)
  t.throws(() => nodeLogin(configOf(both), 'OUTSIDE', 'OAUTHBEARER', environment), isRefused)
  t.doesNotThrow(() => serverOf({ ...settings, 'sasl.enabled.mechanisms': 'PLAIN' }))
})

t.test('a JAAS file may start with a byte order mark, and errors name it', async (t) => {
  const file = join(temporaryDirectory(t), 'jaas.conf')
  const config = configOf({ 'java.security.auth.login.config': file })
  for (const encoding of ['utf8', 'utf16le'] as const) {
    writeFileSync(file, `\ufeffKafkaServer { ${MODULE} required user_a="b"; };`, encoding)
    t.equal(serverModules(config, 'OUTSIDE', 'PLAIN')[0]!.options.get('user_a'), 'b', encoding)
  }
  writeFileSync(file, `Other { ${MODULE} required; };`)
  t.throws(() => serverModules(config, 'OUTSIDE', 'PLAIN'), { message: containing(file) })
})

t.test('the error for a Kerberos entry names the JAAS file', async (t) => {
  const file = join(temporaryDirectory(t), 'jaas.conf')
  const kerberos = 'com.sun.security.auth.module.Krb5LoginModule'
  writeFileSync(file, `KafkaServer { ${MODULE} required; ${kerberos} required; };`)
  const config = configOf({ 'java.security.auth.login.config': file })
  t.throws(() => serverModules(config, 'OUTSIDE', 'PLAIN'), {
    message: `No LoginModule found for ${kerberos} (${file}): samsa does not support Kerberos, so remove this entry`,
  })
})

t.test('reports IAM settings that cannot work', async (t) => {
  const enabled = { 'sasl.enabled.mechanisms': 'AWS_MSK_IAM' }
  t.throws(() => serverOf(enabled), /AWS_MSK_IAM requires samsa.iam.users/)
  t.throws(() => serverOf({ ...enabled, 'samsa.iam.users': 'secret' }), {
    message: 'samsa.iam.users: expected KEY_ID:SECRET',
  })
  const config = configOf({ ...enabled, 'samsa.iam.users': 'a:b' })
  t.throws(() => nodeLogin(config, 'OUTSIDE', 'OAUTHBEARER', environment), /Nodes cannot use IAM/)
  const warnings: string[] = []
  reportUnusedIamUsers(config, { ...silentLogger, warn: (_, text) => warnings.push(text) })
  t.match(warnings.join(), /samsa.iam.users has no effect/)
})
