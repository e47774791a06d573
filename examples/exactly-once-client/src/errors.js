// The error table of docs/protocol/exactly-once.md, for the requests that this client sends.

export const RETRY = 'retry'
export const ABORT = 'abort and rewind'
export const REINITIALIZE = 'reinitialize'
export const REJOIN = 'rejoin'
export const STOP = 'stop'

/** If a response has several errors, the first of these actions applies. */
const PRECEDENCE = [STOP, REJOIN, REINITIALIZE, ABORT, RETRY]

const NAMES = {
  '-1': 'UNKNOWN_SERVER_ERROR',
  1: 'OFFSET_OUT_OF_RANGE',
  2: 'CORRUPT_MESSAGE',
  3: 'UNKNOWN_TOPIC_OR_PARTITION',
  10: 'MESSAGE_TOO_LARGE',
  22: 'ILLEGAL_GENERATION',
  25: 'UNKNOWN_MEMBER_ID',
  29: 'TOPIC_AUTHORIZATION_FAILED',
  30: 'GROUP_AUTHORIZATION_FAILED',
  31: 'CLUSTER_AUTHORIZATION_FAILED',
  35: 'UNSUPPORTED_VERSION',
  47: 'INVALID_PRODUCER_EPOCH',
  48: 'INVALID_TXN_STATE',
  49: 'INVALID_PRODUCER_ID_MAPPING',
  53: 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
  69: 'GROUP_ID_NOT_FOUND',
  90: 'PRODUCER_FENCED',
  110: 'FENCED_MEMBER_EPOCH',
  113: 'STALE_MEMBER_EPOCH',
  120: 'TRANSACTION_ABORTABLE',
}

/** The retriable codes of docs/protocol/error-codes.md that these requests can return. */
const RETRIABLE = [2, 3, 5, 6, 7, 9, 13, 14, 15, 16, 19, 20, 51, 56, 72, 74, 75, 78, 88, 100]

/** `other` applies to the errors that are neither listed nor retriable (default: stop). */
const ACTIONS = {
  FindCoordinator: { GROUP_AUTHORIZATION_FAILED: ABORT },
  AddPartitionsToTxn: {
    PRODUCER_FENCED: STOP,
    INVALID_PRODUCER_EPOCH: STOP,
    INVALID_PRODUCER_ID_MAPPING: STOP,
    INVALID_TXN_STATE: STOP,
    TRANSACTIONAL_ID_AUTHORIZATION_FAILED: STOP,
    other: ABORT,
  },
  AddOffsetsToTxn: { TRANSACTION_ABORTABLE: ABORT, GROUP_AUTHORIZATION_FAILED: ABORT },
  Produce: {
    INVALID_PRODUCER_ID_MAPPING: STOP,
    TRANSACTIONAL_ID_AUTHORIZATION_FAILED: STOP,
    CLUSTER_AUTHORIZATION_FAILED: STOP,
    PRODUCER_FENCED: STOP,
    UNSUPPORTED_VERSION: STOP,
    other: REINITIALIZE,
  },
  TxnOffsetCommit: {
    STALE_MEMBER_EPOCH: ABORT,
    ILLEGAL_GENERATION: ABORT,
    UNKNOWN_MEMBER_ID: ABORT,
    GROUP_ID_NOT_FOUND: ABORT,
    TRANSACTION_ABORTABLE: ABORT,
    GROUP_AUTHORIZATION_FAILED: ABORT,
  },
  EndTxn: { TRANSACTION_ABORTABLE: ABORT },
  ConsumerGroupHeartbeat: { FENCED_MEMBER_EPOCH: REJOIN, UNKNOWN_MEMBER_ID: REJOIN },
  Fetch: { CORRUPT_MESSAGE: STOP, UNKNOWN_SERVER_ERROR: RETRY },
  ListOffsets: { TOPIC_AUTHORIZATION_FAILED: STOP, other: RETRY },
}

/** A failed request, with the action that it requires. */
export class RequestError extends Error {
  constructor(api, reason, action) {
    super(`${api.name} failed: ${reason}`)
    this.action = action
  }
}

function actionAfter(api, code) {
  const actions = ACTIONS[api.name] ?? {}
  return actions[NAMES[code]] ?? (RETRIABLE.includes(code) ? RETRY : (actions.other ?? STOP))
}

/** Returns the error codes at every level of a response. */
function codesIn(value) {
  if (typeof value !== 'object' || value === null || Buffer.isBuffer(value)) return []
  const nested = Object.values(value).flatMap(codesIn)
  return value.errorCode ? [value.errorCode, ...nested] : nested
}

/** Throws a RequestError if the response has an error. */
export function checkResponse(api, response) {
  const codes = codesIn(response)
  for (const action of PRECEDENCE) {
    const code = codes.find((each) => actionAfter(api, each) === action)
    if (code === undefined) continue
    throw new RequestError(api, NAMES[code] ?? `error code ${code}`, action)
  }
}
