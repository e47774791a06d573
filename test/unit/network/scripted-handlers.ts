import {
  CLOSE_CONNECTION,
  type HandlerResponse,
  handler,
  type Peer,
} from '../../../src/network/handler.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { Input } from '../../../src/protocol/codec/index.ts'
import {
  ApiVersionsRequest,
  ApiVersionsResponse,
} from '../../../src/protocol/schema/api-versions.ts'
import { HeartbeatRequest, HeartbeatResponse } from '../../../src/protocol/schema/heartbeat.ts'
import { ProduceRequest, ProduceResponse } from '../../../src/protocol/schema/produce.ts'
import { requestFrame } from '../../support/network/server-fixture.ts'

/** Handlers that respond when the test tells them to. */
export class ScriptedHandlers {
  /** The started requests in order: the group id of a heartbeat, or the transactional id of a produce. */
  readonly started: string[] = []
  /** The sender of the last heartbeat. */
  peer: Peer | undefined
  readonly #settle = new Map<string, (response: HandlerResponse<object>) => void>()

  readonly heartbeat = handler(HeartbeatRequest, HeartbeatResponse, {
    handle: ({ peer }, { groupId }) => {
      this.peer = peer
      return this.#begin(groupId, { errorCode: 0 })
    },
    refuse: (_, { code }) => ({ errorCode: code }),
  })

  readonly produce = handler(ProduceRequest, ProduceResponse, {
    overlaps: true,
    handle: (_, { transactionalId }) =>
      this.#begin<Input<typeof ProduceResponse>>(transactionalId ?? '', { responses: [] }),
    refuse: () => CLOSE_CONNECTION,
  })

  readonly apiVersions = handler(ApiVersionsRequest, ApiVersionsResponse, {
    handle: () => {
      throw new Error('handler failure')
    },
    refuse: (_, { code }) => ({ errorCode: code, apiKeys: [] }),
  })

  get all() {
    return [this.heartbeat, this.produce, this.apiVersions]
  }

  /** Completes a request, with its default response or with `response`. */
  settle(name: string, response?: HandlerResponse<object>): void {
    this.#settle.get(name)!(response as object)
  }

  #begin<R>(name: string, response: R): Promise<HandlerResponse<R>> {
    this.started.push(name)
    return new Promise((resolve) => {
      this.#settle.set(name, (instead) => resolve((instead ?? response) as HandlerResponse<R>))
    })
  }
}

export const heartbeat = (correlationId: number, groupId: string) =>
  requestFrame(ApiKey.Heartbeat, 4, correlationId, { groupId, generationId: 1, memberId: 'm' })

/** @param bytes the size of the records */
export const produce = (correlationId: number, transactionalId: string, bytes = 0) =>
  requestFrame(ApiKey.Produce, 9, correlationId, {
    transactionalId,
    acks: -1,
    timeoutMs: 1000,
    topicData:
      bytes === 0
        ? []
        : [{ name: 't', partitionData: [{ index: 0, records: Buffer.alloc(bytes) }] }],
  })
