import { ModelClient } from './model-client.ts'
import type { SimulationContext } from './simulated-workload.ts'

/** Clients that each repeat one action, with random pauses. */
export class Actors {
  #busy = 0
  #isStopped = false
  private readonly context: SimulationContext

  constructor(context: SimulationContext) {
    this.context = context
  }

  client(name: string): ModelClient {
    const { cluster, histories, counters } = this.context
    return new ModelClient(cluster, name, histories, counters)
  }

  repeat(
    name: string,
    meanPauseMs: number,
    actionOf: (client: ModelClient) => () => Promise<unknown>,
  ): void {
    const client = this.client(name)
    const action = actionOf(client)
    const run = async (): Promise<void> => {
      for (;;) {
        await client.pause(client.random.fraction() * 2 * meanPauseMs)
        if (this.#isStopped) return
        this.#busy++
        await action()
        this.#busy--
      }
    }
    run().catch(this.context.fail)
  }

  /** Advances time until the actions in progress have completed. */
  stop(): Promise<void> {
    this.#isStopped = true
    return this.context.waitUntil('the clients have stopped', () => this.#busy === 0)
  }
}
