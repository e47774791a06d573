import { OFFSETS_TOPIC } from '../../../src/coordinator/group/offsets-topic.ts'
import { isControl } from '../../../src/protocol/records/index.ts'
import { COPIER_GROUP, Workload } from '../../support/cluster/workload.ts'
import { Actors } from './actors.ts'
import { offsetFetcher } from './groups/offset-fetcher.ts'
import { outcomeOf } from './model/batch.ts'
import type { SimulatedWorkload, SimulationContext } from './simulated-workload.ts'

/** Runs the exactly-once consume-transform-produce {@link Workload} in a simulation. */
export class PipelineWorkload implements SimulatedWorkload {
  readonly #workload: Workload
  readonly #actors: Actors
  private readonly context: SimulationContext

  constructor(context: SimulationContext) {
    this.context = context
    const { cluster, observer, scenario } = context
    const { groupProtocol } = scenario
    this.#workload = new Workload(cluster, {
      partitions: 2,
      pauseMs: 250,
      recordsMax: 50,
      groupProtocol,
    })
    this.#actors = new Actors(context)
    observer.onCommitted.push((batch, { topic, name }) => {
      this.#workload.committed(name, batch)
      if (topic === OFFSETS_TOPIC && isControl(batch, 0) && outcomeOf(batch) === 'aborted') {
        context.counters['aborted copies']++
      }
    })
  }

  setUp(): Promise<void> {
    return this.#workload.createTopics()
  }

  start(): void {
    this.#workload.start(this.context.fail)
    this.#actors.repeat('lag-monitor', 70, (client) => offsetFetcher(client, COPIER_GROUP))
  }

  check(): void {
    this.#workload.check()
  }

  async finish(): Promise<void> {
    const { cluster, waitUntil, counters } = this.context
    const workload = this.#workload
    const before = workload.acknowledged
    const operating = workload.stopOperating()
    await this.#actors.stop()
    await waitUntil('every producer makes progress', () =>
      [...workload.acknowledged].every(([name, count]) => count > before.get(name)!),
    )
    await cluster.world.run(workload.stopProducing())
    await waitUntil('all records are copied', () => workload.isAllCopied)
    await cluster.world.run(Promise.all([operating, workload.stopCopying()]))
    counters['records copied exactly once'] = workload.copied
  }
}
