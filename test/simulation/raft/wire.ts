import { decode, encodeToBuffer } from '../../../src/protocol/codec/index.ts'
import type { RaftRequest, RaftResponse } from '../../../src/raft/core/messages.ts'
import { quorumApis } from '../../../src/raft/wire/apis.ts'

/** Encodes and decodes a request, which drops the fields that the protocol cannot carry. */
export function requestOverTheWire(sent: RaftRequest): RaftRequest {
  const { request, encodeRequest, decodeRequest } = quorumApis[sent.type]
  const { max } = request.versions
  const bytes = encodeToBuffer(request, max, encodeRequest(sent, []))
  return decodeRequest(decode(request, max, bytes).value)!
}

export function responseOverTheWire(sent: RaftResponse): RaftResponse {
  const { response, encodeResponse, decodeResponse } = quorumApis[sent.type]
  const { max } = response.versions
  const bytes = encodeToBuffer(response, max, encodeResponse(sent))
  return decodeResponse(decode(response, max, bytes).value)!
}
