import { hasVersion } from '../../../protocol/codec/message.ts'
import { EndTxnRequest } from '../../../protocol/schema/end-txn.ts'
import { InitProducerIdRequest } from '../../../protocol/schema/init-producer-id.ts'
import { transactionListing } from '../../admin/inspect/transactions.ts'
import type { Capture } from '../../capture/capture.ts'
import type { Exchange } from '../../capture/exchange.ts'
import { readRequest } from '../../capture/explain/story/reading.ts'
import type { ConsoleContext } from '../context.ts'
import { targetChanged } from '../target.ts'

/** A position in the capture. */
export interface CaptureMark {
  readonly atMs: number
  /** The number of requests that sampling had omitted. */
  readonly onlyCounted: number
}

export const markOf = (capture: Capture): CaptureMark => ({
  atMs: capture.nowMs(),
  onlyCounted: capture.onlyCounted,
})

/** The state of a transactional ID that the user has confirmed. */
export interface ShownProducer {
  readonly producerId: number
  readonly producerEpoch: number
  /** The position of the capture before that state was read. */
  readonly mark: CaptureMark
}

/** @throws HttpError 409 if another producer may have taken the transactional ID */
export async function requireSameProducer(
  { brokers, recording }: ConsoleContext,
  transactionalId: string,
  shown: ShownProducer,
): Promise<void> {
  const { items } = await transactionListing(brokers())
  const current = items.find((each) => each.transactionalId === transactionalId)
  if (current?.producerId === shown.producerId) {
    if (current.producerEpoch === shown.producerEpoch) return
    if (hasOnlyEndedTransactions(recording.capture, transactionalId, shown.mark)) return
  }
  throw targetChanged(`The producer or the epoch of ${transactionalId} has changed`)
}

/** With KIP-890, each transaction bumps the epoch. Only the requests distinguish that from a new producer. */
function hasOnlyEndedTransactions(
  capture: Capture,
  transactionalId: string,
  mark: CaptureMark,
): boolean {
  const { exchanges } = capture.window()
  const isComplete =
    capture.onlyCounted === mark.onlyCounted && exchanges.some(({ atMs }) => atMs <= mark.atMs)
  if (!isComplete) return false
  const apis = exchanges
    .filter((each) => each.atMs + (each.durationMs ?? Infinity) >= mark.atMs)
    .filter((each) => transactionalIdOf(each) === transactionalId)
    .map(({ api }) => api)
  return apis.includes('EndTxn') && !apis.includes('InitProducerId')
}

function transactionalIdOf({ api, version = 0, request }: Exchange): string | null {
  if (api === 'EndTxn' && hasVersion(EndTxnRequest, version))
    return readRequest(EndTxnRequest, version, request).transactionalId
  if (api === 'InitProducerId' && hasVersion(InitProducerIdRequest, version))
    return readRequest(InitProducerIdRequest, version, request).transactionalId
  return null
}
