import { NetworkError } from '../../../src/env/net/network.ts'
import { pause } from '../../../src/env/time/clock.ts'
import { ErrorCode, errorName, KafkaError } from '../../../src/protocol/errors.ts'
import { errorCodesIn } from '../../support/requests/expected-errors.ts'
import {
  ACTIVE_CONTROLLER,
  type Cluster,
  Connection,
  FOREVER_MS,
  type Listener,
  type Settings,
} from './cluster.ts'
import { createFixture, type Fixture, type Persist, persistOn } from './fixture.ts'
import {
  automaticCreation,
  creation,
  DESCRIPTION_MESSAGES,
  LOWER_MIN_ISR,
  latestOffset,
  matrixRequests,
  type Request,
  reads,
  UNREGISTRATION,
  writes,
  writesOf,
} from './requests.ts'

/** A response that takes longer counts as waiting. It is below the shortest timeout, samsa's 2 s for automatic creation. */
const WAIT_MS = 1500

/** The result of each request by its label: `waits` if it did, its error codes and selected values. */
export type Results = Record<string, string>

/** Sends each request on its own connection, as soon as the previous one has a response or waits. */
class Probe {
  readonly #results = new Map<string, Promise<string | undefined>>()
  readonly cluster: Cluster
  readonly fixture: Fixture
  readonly persist: Persist

  constructor(cluster: Cluster, fixture: Fixture, persist: Persist) {
    this.cluster = cluster
    this.fixture = fixture
    this.persist = persist
  }

  async send(requests: readonly Request[], node = 1, listener: Listener = 'PLAINTEXT') {
    const target = `${listener === 'CONTROLLER' ? 'controller' : 'broker'} ${node}`
    for (const request of requests) {
      await this.#record(target, request, this.#exchange(request, node, listener))
    }
  }

  /** Sends 80 requests to broker 1 concurrently, and records their distinct results. */
  async burst(requestOf: (index: number) => Request): Promise<void> {
    const requests = Array.from({ length: 80 }, (_, index) => requestOf(index))
    const results = Promise.all(requests.map((each) => this.#exchange(each, 1, 'PLAINTEXT')))
    const distinct = results.then((all) => [...new Set(all)].sort().join('; '))
    await this.#record('broker 1', requests[0]!, distinct)
  }

  /** Waits for all responses. The APIs that a listener does not advertise have no result. */
  async results(): Promise<Results> {
    const results: Results = {}
    for (const [label, pending] of this.#results) {
      const result = await pending
      if (result !== undefined) results[label] = result
    }
    return results
  }

  async #record(target: string, request: Request, result: Promise<string | undefined>) {
    const [api, version, name] = request
    const label = `${target}: ${api} v${version}, ${name}`
    if (this.#results.has(label)) throw new Error(`Duplicate label "${label}"`)
    const limit = pause(this.cluster.clock, WAIT_MS).then(() => true)
    const waits = await Promise.race([result.then(() => false), limit])
    this.#results.set(label, waits ? result.then((text) => `waits, ${text}`) : result)
  }

  async #exchange([api, version, , body, select]: Request, node: number, listener: Listener) {
    const connection = new Connection(this.cluster, node, listener)
    try {
      const response = await connection.send(api, version, body)
      const errors = [...new Set(errorCodesIn(response))].map(errorName).sort().join(' ') || 'NONE'
      const replacer = (_: string, value: unknown) =>
        typeof value === 'bigint' ? +`${value}` : value
      return select ? `${errors}: ${JSON.stringify(select(response), replacer)}` : errors
    } catch (error) {
      if (error instanceof NetworkError) return error.code === 'ETIMEDOUT' ? 'SILENCE' : 'CLOSED'
      if (error instanceof KafkaError && error.code === ErrorCode.UNSUPPORTED_VERSION)
        return undefined
      throw error
    } finally {
      connection.close()
    }
  }
}

export interface State {
  readonly name: string
  readonly settings: Settings
  /** Degrades the cluster, and sends the requests. */
  run(probe: Probe): Promise<void>
}

const everyApi = (f: Fixture): Request[] => [...reads(f), ...matrixRequests(f), ...writes(f)]

export const states: readonly State[] = [
  {
    // The follower stays in the ISR, so no write is committed.
    name: 'paused-follower',
    settings: { 'broker.session.timeout.ms': FOREVER_MS, 'replica.lag.time.max.ms': FOREVER_MS },
    async run(probe) {
      probe.cluster.pause(2)
      await probe.send([...writesOf(probe.fixture, 'mine'), ...everyApi(probe.fixture)])
    },
  },
  {
    // The first writes are appended before the ISR shrinks.
    name: 'below-min-isr',
    settings: {},
    async run(probe) {
      probe.cluster.pause(2)
      await probe.send(writesOf(probe.fixture, 'mine'))
      await probe.persist('Metadata', 12, { topics: [] }, ({ brokers }) => brokers.length === 2)
      await probe.send(everyApi(probe.fixture))
      await probe.send([LOWER_MIN_ISR])
      await pause(probe.cluster.clock, 8000)
      await probe.send([latestOffset('a lower minimum')])
    },
  },
  {
    name: 'no-quorum',
    settings: {},
    async run(probe) {
      for (const node of [2, 3]) probe.cluster.kill(node)
      await probe.send([...writesOf(probe.fixture, 'mine'), ...everyApi(probe.fixture)])
      await probe.send(everyApi(probe.fixture), 1, 'CONTROLLER')
    },
  },
  {
    name: 'latency',
    settings: {},
    async run(probe) {
      probe.cluster.setLatency(40)
      await probe.send([...writesOf(probe.fixture, 'mine'), ...everyApi(probe.fixture)])
      await probe.burst((index) => ['CreateTopics', 7, 'a burst', creation(`burst-${index}`)])
      await probe.burst((index) => ['Metadata', 12, 'a burst', automaticCreation(`auto-${index}`)])
    },
  },
  {
    // A healthy cluster, whose requests reach a standby controller or the wrong broker.
    name: 'other-nodes',
    settings: {},
    async run(probe) {
      await probe.send([...reads(probe.fixture), ...DESCRIPTION_MESSAGES], 3)
      await probe.send(everyApi(probe.fixture), 1, 'CONTROLLER')
      await probe.send(everyApi(probe.fixture), ACTIVE_CONTROLLER, 'CONTROLLER')
      await probe.send([UNREGISTRATION])
    },
  },
]

/** Prepares a healthy cluster, and returns the results of the requests in a degraded state. */
export async function resultsIn(state: State, cluster: Cluster): Promise<Results> {
  const connection = new Connection(cluster)
  try {
    const persist = persistOn(cluster, connection)
    const probe = new Probe(cluster, await createFixture(cluster, persist), persist)
    await state.run(probe)
    return await probe.results()
  } finally {
    connection.close()
  }
}

/** Returns the path of Apache Kafka's results, relative to the project root. */
export const recordingOf = ({ name }: State): string =>
  `test/oracle/degraded/recordings/${name}.golden.json`
