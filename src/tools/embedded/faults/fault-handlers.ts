import {
  CLOSE_CONNECTION,
  type HandlerResponse,
  NO_RESPONSE,
  releaseResponse,
} from '../../../network/handler.ts'
import type { Exchange, Proceed } from '../../../network/interceptor.ts'
import { ErrorCode, errorName } from '../../../protocol/errors.ts'
import type { ActiveFault, WaitEnd } from './active-fault.ts'
import { errorCodeOf } from './check-spec.ts'
import type { FaultAction, FaultKind } from './fault-spec.ts'
import { injectError } from './inject-error.ts'
import type { Match, RequestMatcher } from './request-matcher.ts'

/** A fault and a request that it may fire on. */
export interface Call {
  readonly fault: ActiveFault
  readonly matcher: RequestMatcher
  readonly match: Match
  readonly exchange: Exchange
  /** Handles the request without this fault. */
  readonly proceed: Proceed
  /** Counts a matching call. @returns whether the fault fires */
  readonly fire: () => boolean
  /** Removes a member from its group, if it is in it. */
  readonly removeMember: (groupId: string, memberId: string) => Promise<void>
}

type FaultHandler<K extends FaultKind> = (
  call: Call,
  action: Extract<FaultAction, { kind: K }>,
) => HandlerResponse<unknown> | Promise<HandlerResponse<unknown>>

async function error(call: Call, action: Extract<FaultAction, { kind: 'error' }>) {
  const { exchange, matcher, match, proceed } = call
  const code = errorCodeOf(action.error)
  const { level } = matcher
  const injected = { code, message: action.message ?? errorName(code), level }
  const { when = 'before' } = action
  let hasFired = false
  const fire = (): boolean => {
    hasFired = call.fire()
    return hasFired
  }
  const response = await injectError({
    exchange,
    matcher,
    match,
    proceed,
    fire,
    when,
    error: injected,
  })
  const { groupId, memberId } = exchange.request as {
    groupId?: string | null
    memberId?: string | null
  }
  // The client rejoins under a new id, and the rebalance would wait for the old one's session to expire.
  if (hasFired && code === ErrorCode.UNKNOWN_MEMBER_ID && groupId && memberId) {
    await call.removeMember(groupId, memberId)
  }
  return response
}

async function delay(call: Call, { ms, when }: Extract<FaultAction, { kind: 'delay' }>) {
  const { fault, exchange, proceed } = call
  const { peer } = exchange.context
  if (!call.fire()) return proceed()
  if (when === 'after') return delayedResponse(await proceed(), fault.wait(peer, ms))
  return heldRequest(proceed, fault.wait(peer, ms))
}

/** Processes a request after the wait, unless its connection has closed or must close. */
async function heldRequest(proceed: Proceed, waiting: Promise<WaitEnd>) {
  return REPLACEMENTS[await waiting] ?? proceed()
}

/** Returns a response after the wait, unless its connection has closed or must close. */
async function delayedResponse(response: HandlerResponse<unknown>, waiting: Promise<WaitEnd>) {
  const instead = REPLACEMENTS[await waiting]
  if (instead !== undefined) releaseResponse(response)
  return instead ?? response
}

/** The substitute for the response when a wait ends in this way. */
const REPLACEMENTS: { readonly [E in WaitEnd]?: HandlerResponse<unknown> } = {
  gone: NO_RESPONSE,
  closed: CLOSE_CONNECTION,
}

async function disconnect(call: Call, { when }: Extract<FaultAction, { kind: 'disconnect' }>) {
  if (!call.fire()) return call.proceed()
  if (when === 'after') releaseResponse(await call.proceed())
  return CLOSE_CONNECTION
}

async function drop(call: Call, { when }: Extract<FaultAction, { kind: 'drop' }>) {
  const { fault, exchange, proceed } = call
  const { peer } = exchange.context
  if (!call.fire()) return proceed()
  if (when === 'after') return delayedResponse(await proceed(), fault.wait(peer))
  return heldRequest(proceed, fault.wait(peer))
}

/** Unlike `drop`, fires only after the request has been applied if it pauses there. */
async function breakpoint(call: Call, { when }: Extract<FaultAction, { kind: 'breakpoint' }>) {
  const { fault, exchange, proceed } = call
  const { peer } = exchange.context
  if (when === 'before') return call.fire() ? heldRequest(proceed, fault.wait(peer)) : proceed()
  const response = await proceed()
  return call.fire() ? delayedResponse(response, fault.wait(peer)) : response
}

async function blackhole({ fault, exchange, proceed, fire }: Call) {
  if (!fire()) return proceed()
  return heldRequest(proceed, fault.wait(exchange.context.peer))
}

function throttle(call: Call, { ms }: Extract<FaultAction, { kind: 'throttle' }>) {
  const { exchange, proceed, fire } = call
  if (fire()) exchange.context.throttleTimeMs = ms
  return proceed()
}

const faultHandlers: { readonly [K in FaultKind]?: FaultHandler<K> } = {
  error,
  delay,
  disconnect,
  drop,
  blackhole,
  throttle,
  breakpoint,
}

/** Applies a fault to a request. Kinds that only concern fetched records leave it alone. */
export function applyFault(
  call: Call,
): HandlerResponse<unknown> | Promise<HandlerResponse<unknown>> {
  const { spec } = call.fault
  const apply = faultHandlers[spec.kind]
  return apply === undefined ? call.proceed() : apply(call, spec as never)
}

/** Kinds that run outermost, so they also affect the responses of other faults. */
export const AROUND: ReadonlySet<FaultKind> = new Set(['delay', 'throttle', 'corrupt'])
