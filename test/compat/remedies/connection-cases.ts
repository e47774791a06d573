import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { KafkaConfig } from 'kafkajs'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { freePort } from '../../support/ports.ts'
import { Samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { WireClient } from '../../support/wire-client.ts'
import { type Case, type Cases, ODD_NAME, type Stage } from './stage.ts'

const sasl = { mechanism: 'plain', username: 'alice', password: 'secret' } as const
const USER = ['--user', 'alice:secret']

/** Runs `samsa start` on a port other than the default. */
async function startCommand(stage: Stage, ...args: string[]): Promise<Samsa> {
  const port = await freePort()
  const broker = new Samsa(stage.t, temporaryDirectory(stage.t), [
    'start',
    '--memory',
    '--port',
    `${port}`,
    ...args,
  ])
  await broker.ready()
  stage.address = `localhost:${port}`
  stage.useDoctor()
  return broker
}

const trusting = ({ stdout }: Samsa): Partial<KafkaConfig> => ({
  ssl: { ca: readFileSync(join(/(\/\S+)\/\S+\.properties/.exec(stdout)![1]!, 'ca.pem'), 'utf8') },
})

const reconfigured =
  (
    args: string[],
    wrong: Partial<KafkaConfig>,
    right: (broker: Samsa) => Partial<KafkaConfig>,
  ): Case =>
  async (stage) => {
    const broker = await startCommand(stage, ...args)
    await stage.t.rejects(stage.produce({}, wrong))
    return () => stage.produce({}, right(broker))
  }

/** Sends the final SCRAM message of librdkafka before 2.6.1. */
async function repeatNonce({ address }: Stage): Promise<void> {
  const client = WireClient.to(address)
  const send = (apiKey: number, body: object) => client.send(apiKey, 1, body, { clientId: 'shop' })
  const authenticate = (text: string) =>
    send(ApiKey.SaslAuthenticate, { authBytes: Buffer.from(text) })
  await send(ApiKey.SaslHandshake, { mechanism: 'SCRAM-SHA-256' })
  const first = await authenticate('n,,n=alice,r=own')
  if (first.kind !== 'response') throw new Error(`No response: ${first.kind}`)
  await authenticate(`c=biws,r=own${/^r=([^,]+)/.exec(String(first.body.authBytes))![1]},p=AAAA`)
  client.close()
}

export const CONNECTION_CASES: Cases = {
  'tls-not-enabled': reconfigured([], { ssl: true }, () => ({})),
  'tls-required': reconfigured(['--tls'], {}, trusting),
  'tls-handshake-failed': reconfigured(['--tls'], { ssl: true }, trusting),
  'sasl-not-enabled': reconfigured([], { sasl }, () => ({})),
  'sasl-required': reconfigured(USER, {}, () => ({ sasl })),
  'sasl-mechanism': reconfigured(
    USER,
    { sasl: { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value: 'x' }) } },
    () => ({ sasl }),
  ),
  'authentication-failed': {
    'the right password': reconfigured(USER, { sasl: { ...sasl, password: 'wrong' } }, () => ({
      sasl,
    })),
    'an upgrade of a client that repeats its nonce': async (stage) => {
      await startCommand(stage, ...USER)
      await repeatNonce(stage)
      return ({ cause, remedy }) => {
        stage.t.match(`${cause} ${remedy}`, /repeats its SCRAM nonce.*Upgrade/)
        return stage.produce(
          {},
          { clientId: 'shop', sasl: { ...sasl, mechanism: 'scram-sha-256' } },
        )
      }
    },
  },
  'not-authorized': async (stage) => {
    const authorizer =
      'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'
    await startCommand(
      stage,
      ...USER,
      '--user',
      'root:secret',
      '--set',
      authorizer,
      '--set',
      'super.users=User:root',
    )
    // Without this file, a command would run as alice.
    const file = join(temporaryDirectory(stage.t), 'root login.properties')
    writeFileSync(
      file,
      [
        'security.protocol=SASL_PLAINTEXT',
        'sasl.mechanism=PLAIN',
        'sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="root" password="secret";',
      ].join('\n'),
    )
    stage.useDoctor('--command-config', file)
    await stage.samsa('topics', 'create', 'orders', '--command-config', file)
    await stage.t.rejects(stage.produce({}, { sasl }))
    return async (problem) => {
      await stage.follow(problem)
      await stage.produce({}, { sasl })
      await stage.recovered()
      await (await stage.consume({ groupId: ODD_NAME }, { sasl })).disconnect()
      await stage.follow(await stage.find('not-authorized'))
      await stage.consume({ groupId: ODD_NAME }, { sasl })
    }
  },
  'controller-listener': async (stage) => {
    const port = await freePort()
    await startCommand(stage, '--controller-port', `${port}`)
    const wrong = stage.spawn('kcat', ['-b', `localhost:${port}`, '-P', '-t', 'orders'], 'x\n')
    return async () => {
      await wrong.stop('SIGKILL')
      await stage.kcat('-P -t orders', 'x\n').ended
    }
  },
  'unsupported-version': async (stage) => {
    await stage.start()
    const old = stage.kcat(
      '-C -E -t orders -o 0 -X api.version.request=false -X broker.version.fallback=0.9.0',
    )
    return async () => {
      await old.stop('SIGKILL')
      await stage.kcat('-C -t orders -o 0').printed()
    }
  },
  'invalid-request': async (stage) => {
    await stage.start()
    await stage.t.rejects(fetch(`http://${stage.address}`).then((response) => response.json()))
    return () => stage.produce()
  },
}
