// Classifies exchanges for the inspector's filter and for eviction.

import { ApiKey } from '../../protocol/api-keys.ts'
import { apis } from '../../protocol/apis.ts'
import { hasVersion } from '../../protocol/codec/message.ts'
import { FetchRequest, FetchResponse } from '../../protocol/schema/fetch.ts'
import { errorCodesIn } from '../cluster-client/response-errors.ts'
import type { Exchange } from './exchange.ts'
import { readExchange } from './explain/story/reading.ts'
import { isToController } from './inter-broker.ts'
import { changesFetchSession, hasFailure, isPollingApi, isRoutine } from './routine.ts'

/** A pending fetch or heartbeat is routine until its outcome shows otherwise. */
export function isRoutineExchange(exchange: Exchange): boolean {
  const { api, version = 0, outcome, response: frame } = exchange
  if (!isPollingApi(api)) return false
  const messages = apis.get(ApiKey[api!])!
  if (!hasVersion(messages.request, version)) return false
  if (frame === undefined) return outcome === 'waiting' || outcome === 'unknown'
  if (frame.bytes.length < frame.length) return false
  const { request, response } = readExchange(messages.request, messages.response, exchange)
  // `exchange.errors` would cache the topics of every routine request.
  if (errorCodesIn(response).length > 0) return false
  return isRoutine(api, request, response!) && !isMalformed(exchange)
}

/** Whether an exchange is routine, and the other exchanges can be explained without it. */
export function isDispensable(exchange: Exchange): boolean {
  if (exchange.outcome !== 'answered') return false
  if (exchange.api !== 'Fetch') return isRoutineExchange(exchange)
  // An idle controller keeps appending no-op records.
  if (isToController(exchange)) return exchange.errors.length === 0
  if (!isRoutineExchange(exchange)) return false
  const { request, response } = readExchange(FetchRequest, FetchResponse, exchange)
  return !changesFetchSession(request, response!)
}

export function isFailedExchange(exchange: Exchange): boolean {
  // A client that stops closes its connections without waiting for its last Fetch.
  const isLost = exchange.outcome === 'closed' && !isPollingApi(exchange.api)
  return isLost || exchange.refusal !== undefined || hasFailure(exchange.errors)
}

const isMalformed = ({ malformed }: Exchange): boolean =>
  malformed.request?.severity === 'error' || malformed.response !== undefined
