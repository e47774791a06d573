import { join } from 'node:path'
import type { Test } from '#tap'
import { installApacheKafka } from '../../support/apache-kafka/apache-kafka.ts'
import { dumpDataDirectory } from '../../support/apache-kafka/dump-log.ts'
import { freePort } from '../../support/ports.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import type { Kind } from '../support/mixed-nodes.ts'
import { Controllers } from './controllers.ts'
import { History } from './history.ts'
import { countChanges, MetadataChanges } from './metadata-changes.ts'
import { errorsIn, type NodeProcess, startNode } from './node-process.ts'
import { NumberProducer, numbersIn } from './number-producer.ts'

const BROKER = 100
const CLIENTS = 2
const PROPERTIES = {
  // Leaders resign explicitly in these tests. Long timeouts avoid extra elections on a busy machine.
  'controller.quorum.fetch.timeout.ms': 6000,
  'controller.quorum.request.timeout.ms': 6000,
  'metadata.log.max.snapshot.interval.ms': 5000,
}

const directoriesOf = (nodes: readonly NodeProcess[]): string[] =>
  nodes.map(({ dataDirectory }) => dataDirectory)

/** A changing controller quorum, a broker, and clients that continuously modify the metadata. */
export class ClusterUnderLoad {
  readonly controllers: Controllers
  readonly #directory: string
  readonly #startedMs = Date.now()
  #broker: NodeProcess | undefined
  #load: MetadataChanges | undefined
  #numbers: NumberProducer | undefined
  private readonly t: Test

  constructor(t: Test) {
    this.t = t
    installApacheKafka()
    this.#directory = temporaryDirectory(t)
    this.controllers = new Controllers(t, this.#directory, PROPERTIES)
  }

  /** Logs the test's progress. */
  log(text: string): void {
    this.t.comment(`${((Date.now() - this.#startedMs) / 1000).toFixed(1)} s: ${text}`)
  }

  /** Starts a broker and its clients once there are controllers. */
  async load(kind: Kind): Promise<void> {
    this.log('controllers started')
    const broker = await startNode(this.t, {
      id: BROKER,
      kind,
      port: await freePort(),
      directory: join(this.#directory, 'broker'),
      properties: { 'process.roles': 'broker', ...this.controllers.quorumProperties },
    })
    this.log(`${kind} broker started`)
    this.#broker = broker
    this.#load = new MetadataChanges(this.t, broker.port, CLIENTS)
    this.#numbers = new NumberProducer(this.t, broker.port)
  }

  /** Stops the load, and compares the results that the clients received with the logs of all nodes. */
  async check(): Promise<void> {
    const { t, controllers } = this
    const broker = this.#broker!
    const { changes } = this.#load!
    await this.#load!.stop()
    const written = await this.#numbers!.stop()
    t.strictSame(
      numbersIn(broker.dataDirectory),
      [...Array(written).keys()],
      'the log has every produced record once',
    )
    const withOutcome = (outcome: string) => changes.filter((change) => change.outcome === outcome)
    this.log(
      `${withOutcome('done').length} done, ${withOutcome('refused').length} refused, of ${changes.length}`,
    )
    t.ok(withOutcome('done').length > 0)
    const { highWatermark } = await controllers.quorum(
      ({ currentVoters, highWatermark }) =>
        currentVoters.every(({ logEndOffset }) => logEndOffset >= highWatermark),
      'all voters to catch up',
    )
    const isRunning = ({ id }: NodeProcess): boolean => controllers.running.has(id)
    const former = controllers.all.filter((each) => !isRunning(each)).reverse()
    const history = new History(
      directoriesOf([...controllers.running.values(), broker]),
      directoriesOf(former),
      highWatermark,
    )
    const counts = countChanges(history.records())
    const times = (changeId: string): number => counts.get(changeId) ?? 0
    const lost = withOutcome('done').filter(({ changeId }) => times(changeId) === 0)
    t.strictSame(lost, [], 'every acknowledged change is in the log')
    const twice = changes.filter(({ changeId }) => times(changeId) > 1)
    t.strictSame(twice, [], 'no change is duplicated')
    const refused = withOutcome('refused').filter(({ changeId }) => times(changeId) > 0)
    t.strictSame(refused, [], 'no rejected change is in the log')
    const snapshots = [...history.snapshots()]
    t.ok(snapshots.length > 0, `${snapshots.length} snapshots`)
    const wrong = snapshots.filter(({ matchesLog }) => !matchesLog)
    t.strictSame(wrong, [], 'every snapshot equals the replayed log')
    // Stop one caught-up controller cleanly, so that dump-log reads complete files.
    const [closed] = controllers.running.values()
    await controllers.stop(closed!)
    t.strictSame((await dumpDataDirectory(closed!.dataDirectory)).problems, [])
    await Promise.all([...controllers.running.values(), broker].map((each) => each.end('SIGKILL')))
    for (const each of [...controllers.all, broker]) {
      t.strictSame(errorsIn(each), [], `errors of ${each.id}`)
    }
    this.log('finished')
  }
}
