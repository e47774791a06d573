import { join } from 'node:path'
import { Authority } from '../../src/security/authority/authority.ts'
import { freePort } from '../../test/support/ports.ts'
import type { Benchmark, BenchmarkOptions } from '../support/benchmark.ts'
import type { Contender, Properties } from '../support/brokers.ts'
import { load, loadOverTls } from '../support/load/load.ts'
import { createTopic, deleteTopic } from '../support/load/requests.ts'
import { cpuSeconds } from '../support/process-stats.ts'
import type { Figures } from '../support/report.ts'
import { runRounds } from '../support/rounds.ts'
import { fetchedBytes } from './fetch.ts'
import { measured } from './traffic.ts'

const LOGINS = 1000
const USER = 'alice:secret'
const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required'

/** A broker with an SSL listener and a SASL_SSL listener. */
interface Secured {
  readonly broker: Contender
  readonly tls: number
  readonly login: number
}

const oneLine = (pem: string): string => pem.replaceAll('\n', ' ')

function properties(open: number, tls: number, login: number, controller: number): Properties {
  const { key, certificate } = Authority.create().forServer(['127.0.0.1'])
  const at = (name: string, port: number) => `${name}://127.0.0.1:${port}`
  const listeners = [at('PLAINTEXT', open), at('SSL', tls), at('SASL_SSL', login)]
  const [name, password] = USER.split(':')
  return {
    'node.id': '1',
    'controller.quorum.voters': `1@127.0.0.1:${controller}`,
    listeners: [...listeners, at('CONTROLLER', controller)].join(','),
    'advertised.listeners': listeners.join(','),
    'listener.security.protocol.map':
      'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': oneLine(key),
    'ssl.keystore.certificate.chain': oneLine(certificate),
    'sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.sasl_ssl.plain.sasl.jaas.config': `${PLAIN} user_${name}="${password}";`,
  }
}

async function measure({ broker, tls, login }: Secured, round: number, options: BenchmarkOptions) {
  const { seconds, amount } = options
  const produced = `produced-${round}`
  await createTopic(broker.port, produced, 4)
  const produce = await measured(broker, () => loadOverTls(tls, 'produce', produced, seconds))
  await deleteTopic(broker.port, produced)

  const fetched = `fetched-${round}`
  await createTopic(broker.port, fetched, 1)
  const records = await load<number>(
    broker.port,
    'fill',
    fetched,
    fetchedBytes(options),
    Date.now(),
  )
  const fetch = await measured(broker, () => loadOverTls(tls, 'fetch', fetched, records, seconds))
  await deleteTopic(broker.port, fetched)

  const cpuBefore = cpuSeconds(broker.pid)
  const loginSeconds = await loadOverTls<number>(login, 'logins', USER, amount(LOGINS, 5))
  const loginCpu = cpuSeconds(broker.pid) - cpuBefore
  const figures: Figures = {
    'TLS: produce, MB/s': produce.megabytesPerSecond,
    'TLS: produce, µs CPU per request': produce.cpuMicros,
    'TLS: fetch, MB/s': fetch.megabytesPerSecond,
    'TLS: fetch, µs CPU per request': fetch.cpuMicros,
    '1,000 SASL_SSL connections, ms': loginSeconds * 1000,
    '1,000 SASL_SSL connections, ms CPU': loginCpu * 1000,
  }
  return figures
}

/** Measures produce and fetch over TLS, and the cost of new authenticated connections. */
export const security: Benchmark = async (options) => {
  const { directory, starters } = options
  const running: Secured[] = []
  try {
    for (const [index, start] of starters.entries()) {
      const [open, tls, login, controller] = await Promise.all([1, 2, 3, 4].map(freePort))
      const secured = properties(open!, tls!, login!, controller!)
      const broker = await start(join(directory, `${index}`), secured, open)
      running.push({ broker, tls: tls!, login: login! })
    }
    const contenders = running.map((secured) => ({ ...secured, name: secured.broker.name }))
    await runRounds(contenders, options, (each, round) => measure(each, round, options))
  } finally {
    for (const { broker } of running) await broker.stop()
  }
}
