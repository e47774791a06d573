import type { Message } from '../../../src/protocol/codec/index.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
} from '../../../src/protocol/schema/find-coordinator.ts'
import type { Client } from './client.ts'

export const KeyType = { GROUP: 0, TRANSACTION: 1 } as const

const WRONG_COORDINATOR: ReadonlySet<number> = new Set([
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
])

/** Finds the coordinator of a group or transactional id, and sends requests to it. */
export class Coordinator {
  #nodeId: number | undefined
  private readonly client: Client
  private readonly keyType: number
  private readonly key: string

  constructor(client: Client, keyType: number, key: string) {
    this.client = client
    this.keyType = keyType
    this.key = key
  }

  /**
   * Sends a request. Returns undefined if there is no response or the node is not the coordinator.
   * @param errorOf extracts the error code from a response
   */
  async request<V, I, RV, RI>(
    request: Message<V, I>,
    response: Message<RV, RI>,
    body: I,
    errorOf: (reply: RV) => number | undefined,
    version?: number,
  ): Promise<RV | undefined> {
    this.#nodeId ??= await this.#find()
    if (this.#nodeId === undefined) return undefined
    const reply = await this.client.request(this.#nodeId, request, response, body, version)
    const errorCode = reply && errorOf(reply)
    if (errorCode !== undefined && !WRONG_COORDINATOR.has(errorCode)) return reply
    this.#nodeId = undefined
    return undefined
  }

  async #find(): Promise<number | undefined> {
    const reply = await this.client.requestAny(FindCoordinatorRequest, FindCoordinatorResponse, {
      keyType: this.keyType,
      coordinatorKeys: [this.key],
    })
    const found = reply?.coordinators[0]
    return found?.errorCode === ErrorCode.NONE ? found.nodeId : undefined
  }
}
