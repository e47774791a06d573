import { ErrorCode, errorName } from '../../../../src/protocol/errors.ts'
import {
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsResponse,
} from '../../../../src/protocol/schema/alter-user-scram-credentials.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'
import { Client } from '../../../support/cluster/client.ts'
import { Actors } from '../actors.ts'
import type { SimulatedWorkload, SimulationContext } from '../simulated-workload.ts'
import { inspect, ReadModel } from './read-model.ts'

const CLIENTS = 60
const SCRAM_SHA_256 = 1
const CREDENTIAL = { iterations: 4096, salt: Buffer.alloc(8), saltedPassword: Buffer.alloc(32) }

/** An administrator who inspects groups and transactions, and sends bursts of changes through one broker. */
export class AdminWorkload implements SimulatedWorkload {
  readonly #actors: Actors
  readonly #clients: Client[]
  /** The users whose creation was acknowledged. Deleting one twice fails, which reveals a repeated request. */
  readonly #users: string[] = []
  #createdUsers = 0
  private readonly context: SimulationContext

  constructor(context: SimulationContext) {
    this.context = context
    const { cluster } = context
    this.#actors = new Actors(context)
    const environment = {
      clock: cluster.clock,
      random: cluster.random,
      brokerIds: cluster.brokerIds,
      requestTimeoutMs: 40_000,
      fork: () => cluster.fork(),
      trace: (text: string) => cluster.trace(text),
      clientNetwork: (name: string) => cluster.clientNetwork(name),
      brokerAddress: (nodeId: number) => cluster.brokerAddress(nodeId),
    }
    this.#clients = Array.from({ length: CLIENTS }, () => new Client(environment, 'admin'))
    new ReadModel(context)
  }

  async setUp(): Promise<void> {
    for (const client of this.#clients)
      await this.#change(client, this.context.cluster.brokerIds[0]!, undefined)
  }

  start(): void {
    this.#actors.repeat(
      'inspector',
      30,
      (client) => () => inspect(client, this.context.cluster.brokerIds),
    )
    this.#actors.repeat('burster', 1_000, (client) => () => {
      const brokerId = client.pick(this.context.cluster.brokerIds)
      return Promise.all(
        this.#clients.map((each) => {
          const user = client.random.int(4) > 0 ? this.#users.pop() : undefined
          return this.#change(each, brokerId, user)
        }),
      )
    })
  }

  check(): void {
    const { cluster, scenario } = this.context
    if (!scenario.hasOnlyLatency) return
    for (const { id, isUp, process } of cluster.machines) {
      const isFenced = isUp && process?.loader?.image.brokers.get(id)?.fenced === true
      assertInvariant(
        'a broker that can reach the controller is not fenced',
        !isFenced,
        () => `${id}`,
      )
    }
  }

  finish(): Promise<void> {
    return this.#actors.stop()
  }

  /** Deletes a user, or creates one if none is given. */
  async #change(client: Client, brokerId: number, deleted: string | undefined): Promise<void> {
    const user = { name: deleted ?? `user-${this.#createdUsers++}`, mechanism: SCRAM_SHA_256 }
    const response = await client.request(
      brokerId,
      AlterUserScramCredentialsRequest,
      AlterUserScramCredentialsResponse,
      deleted === undefined
        ? { deletions: [], upsertions: [{ ...user, ...CREDENTIAL }] }
        : { deletions: [user], upsertions: [] },
    )
    const errorCode = response?.results[0]?.errorCode ?? ErrorCode.NETWORK_EXCEPTION
    assertInvariant(
      'an admin request is repeated only after a real failure',
      errorCode === ErrorCode.NONE || !this.context.scenario.hasOnlyLatency,
      () => `${user.name}: ${errorName(errorCode)}`,
    )
    if (errorCode !== ErrorCode.NONE) return
    if (deleted === undefined) this.#users.push(user.name)
    this.context.counters['admin changes']++
  }
}
