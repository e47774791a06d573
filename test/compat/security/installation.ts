import { pbkdf2Sync, randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { Identity } from '../../../src/security/authority/authority.ts'
import { Authority } from '../../../src/security/authority/authority.ts'
import { configureApacheKafka, startApacheKafka } from '../../support/apache-kafka/apache-kafka.ts'
import { freePort } from '../../support/ports.ts'
import { Samsa } from '../../support/samsa-command.ts'
import { type Teardown, temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { WireClient } from '../../support/wire-client.ts'
import { Issuer } from './tokens.ts'

/** Users and their passwords, with PLAIN and SCRAM. */
export const PASSWORDS = { alice: 'the "secret" of alice', bob: "bob's secret" }

/** A topic that Alice may read and write, and one that no user may. */
export const OPEN_TOPIC = 'open'
export const CLOSED_TOPIC = 'closed'
/** The prefix of the groups that Alice may join. */
export const OPEN_GROUP = 'open'

const LISTENERS = {
  ADMIN: 'PLAINTEXT',
  LOGIN: 'SASL_PLAINTEXT',
  SAFE: 'SASL_SSL',
  SIGNED: 'SASL_PLAINTEXT',
  FETCHED: 'SASL_SSL',
  CERTIFICATE: 'SSL',
  ELSEWHERE: 'SSL',
} as const
export type Listener = keyof typeof LISTENERS

/** Returns whether a listener uses TLS. */
export const usesTls = (listener: Listener): boolean => LISTENERS[listener].endsWith('SSL')

const AUDIENCE = 'kafka'
const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
const SCRAM = 'org.apache.kafka.common.security.scram.ScramLoginModule required;'
const OAUTHBEARER = 'org.apache.kafka.common.security.oauthbearer'

/** A broker with a listener for each security mechanism, and the credentials for its clients. */
export interface Installation {
  readonly ports: Readonly<Record<Listener, number>>
  readonly authority: Authority
  /** A certificate authority that the broker does not trust. */
  readonly untrusted: Authority
  /** Writes a file for a client and returns its path. */
  write(name: string, text: string): string
  /** The issuer whose tokens the listeners SIGNED and FETCHED accept. */
  readonly issuer: Issuer
}

/** @param apacheKafka starts Apache Kafka instead of samsa */
export async function install(t: Teardown, apacheKafka = false): Promise<Installation> {
  const directory = temporaryDirectory(t)
  const authority = Authority.create()
  const issuer = new Issuer('first')
  const write = (name: string, text: string): string => {
    const path = join(directory, name)
    writeFileSync(path, text)
    return path
  }
  const keySets = {
    file: `file://${write('keys.json', issuer.keySet)}`,
    url: await serveJson(t, issuer.keySet),
  }
  const stores = {
    ours: write('broker.pem', storeOf(authority.forServer(['127.0.0.1']))),
    elsewhere: write('elsewhere.pem', storeOf(authority.forServer(['elsewhere.example']))),
    trusted: write('trusted.pem', authority.certificate),
  }

  const names = Object.keys(LISTENERS) as Listener[]
  const pairs = await Promise.all(names.map(async (name) => [name, await freePort()] as const))
  const ports = Object.fromEntries(pairs) as Record<Listener, number>
  const controllerPort = await freePort()
  const properties = {
    ...listeners(ports, controllerPort),
    ...security(stores),
    ...tokens(keySets),
  }
  const options = { directory, port: ports.ADMIN, controllerPort, properties }
  if (apacheKafka) {
    const urls = Object.values(keySets).join(',')
    const javaOptions = [`-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=${urls}`]
    const broker = await startApacheKafka({ ...options, javaOptions })
    t.teardown(() => broker.stop('SIGKILL'))
  } else {
    const { propertiesFile } = await configureApacheKafka(options)
    await new Samsa(t, directory, ['start', '--config', propertiesFile]).ready()
  }
  await provision(ports.ADMIN)
  return { ports, authority, untrusted: Authority.create(), issuer, write }
}

/** Serves a text over HTTP and returns its URL. */
async function serveJson(t: Teardown, text: string): Promise<string> {
  const server = createServer((_, response) => {
    response.setHeader('content-type', 'application/json').end(text)
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  t.teardown(() => server.close())
  return `http://127.0.0.1:${(server.address() as { port: number }).port}/keys`
}

function listeners(
  ports: Readonly<Record<Listener, number>>,
  controllerPort: number,
): Record<string, string> {
  const all = Object.entries(ports).map(([name, port]) => `${name}://127.0.0.1:${port}`)
  const protocols = Object.entries(LISTENERS).map((each) => each.join(':'))
  return {
    listeners: [...all, `CONTROLLER://127.0.0.1:${controllerPort}`].join(','),
    'advertised.listeners': all.join(','),
    'listener.security.protocol.map': [...protocols, 'CONTROLLER:PLAINTEXT'].join(','),
    'inter.broker.listener.name': 'ADMIN',
  }
}

/** Kafka requires a key and its certificate in one file. */
export const storeOf = ({ key, certificate }: Identity): string => `${key}${certificate}`

function security(
  stores: Readonly<Record<'ours' | 'elsewhere' | 'trusted', string>>,
): Record<string, string> {
  const users = Object.entries(PASSWORDS).map(
    ([name, password]) => `user_${name}="${password.replaceAll('"', '\\\\"')}"`,
  )
  const mechanisms = ['LOGIN', 'SAFE'].flatMap((name) => {
    const at = `listener.name.${name.toLowerCase()}`
    return [
      [`${at}.sasl.enabled.mechanisms`, 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER'],
      [`${at}.plain.sasl.jaas.config`, `${PLAIN} ${users.join(' ')};`],
      [`${at}.scram-sha-256.sasl.jaas.config`, SCRAM],
      [`${at}.scram-sha-512.sasl.jaas.config`, SCRAM],
      [
        `${at}.oauthbearer.sasl.jaas.config`,
        `${OAUTHBEARER}.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker";`,
      ],
    ]
  })
  return {
    ...Object.fromEntries(mechanisms),
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': stores.ours,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': stores.trusted,
    'listener.name.certificate.ssl.client.auth': 'required',
    'ssl.principal.mapping.rules': 'RULE:^CN=([^,]+)$/$1/L,DEFAULT',
    'listener.name.elsewhere.ssl.keystore.location': stores.elsewhere,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  }
}

/** Configures the listeners for signed tokens. One reads the keys from a file, the other from a server. */
function tokens(keySets: { readonly file: string; readonly url: string }): Record<string, string> {
  const entries = Object.entries({ signed: keySets.file, fetched: keySets.url }).flatMap(
    ([name, url]) => {
      const at = `listener.name.${name}`
      return [
        [`${at}.sasl.enabled.mechanisms`, 'OAUTHBEARER'],
        [`${at}.oauthbearer.sasl.jaas.config`, `${OAUTHBEARER}.OAuthBearerLoginModule required;`],
        [
          `${at}.oauthbearer.sasl.server.callback.handler.class`,
          `${OAUTHBEARER}.OAuthBearerValidatorCallbackHandler`,
        ],
        [`${at}.sasl.oauthbearer.jwks.endpoint.url`, url],
        [`${at}.sasl.oauthbearer.expected.audience`, AUDIENCE],
      ]
    },
  )
  return Object.fromEntries(entries)
}

const TOPIC = 2
const GROUP = 3
const LITERAL = 3
const PREFIXED = 4
const ALLOW = 3
const READ = 3
const WRITE = 4
const ITERATIONS = 4096
/** The mechanism number, hash name and hash length of each SCRAM mechanism. */
const SCRAM_MECHANISMS = [
  [1, 'sha256', 32],
  [2, 'sha512', 64],
] as const

/** Creates the topics, SCRAM users and ACLs. */
async function provision(port: number): Promise<void> {
  const client = new WireClient('127.0.0.1', port)
  const sendUntilSuccess = (api: number, version: number, body: object) =>
    until(async () => {
      const result = await client.send(api, version, body)
      const text = result.kind === 'response' ? JSON.stringify(result.body) : result.kind
      if (text.includes('"errorCode":0')) return true
      // The coordinators may still be loading.
      if (result.kind === 'closed' || /"errorCode":1[4-6]/.test(text)) return false
      throw new Error(`API ${api}: ${text}`)
    }, `API ${api}`)
  const topics = [OPEN_TOPIC, CLOSED_TOPIC].map((name) => ({
    name,
    numPartitions: 1,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  }))
  await sendUntilSuccess(ApiKey.CreateTopics, 7, { topics, timeoutMs: 30_000 })
  // A request may name a user only once.
  for (const [mechanism, hash, length] of SCRAM_MECHANISMS) {
    const upsertions = Object.entries(PASSWORDS).map(([name, password]) => {
      const salt = randomBytes(16)
      const saltedPassword = pbkdf2Sync(password, salt, ITERATIONS, length, hash)
      return { name, mechanism, iterations: ITERATIONS, salt, saltedPassword }
    })
    await sendUntilSuccess(ApiKey.AlterUserScramCredentials, 0, { deletions: [], upsertions })
  }
  await sendUntilSuccess(ApiKey.CreateAcls, 3, {
    creations: [
      [TOPIC, LITERAL, OPEN_TOPIC, READ],
      [TOPIC, LITERAL, OPEN_TOPIC, WRITE],
      [GROUP, PREFIXED, OPEN_GROUP, READ],
    ].map(([resourceType, resourcePatternType, resourceName, operation]) => ({
      resourceType,
      resourcePatternType,
      resourceName,
      operation,
      principal: 'User:alice',
      host: '*',
      permissionType: ALLOW,
    })),
  })
  // Load the coordinators now, so that clients need no retries.
  for (const keyType of [0, 1]) {
    await sendUntilSuccess(ApiKey.FindCoordinator, 4, { keyType, coordinatorKeys: [OPEN_GROUP] })
  }
  const producer = { transactionalId: OPEN_GROUP, transactionTimeoutMs: 60_000 }
  await sendUntilSuccess(ApiKey.InitProducerId, 4, {
    ...producer,
    producerId: -1,
    producerEpoch: -1,
  })
  client.close()
}
