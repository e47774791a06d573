import { parseAddress } from '../../../env/net/address-text.ts'
import { systemNetwork } from '../../../env/net/node-network.ts'
import { pause } from '../../../env/time/clock.ts'
import { FrameReader } from '../../../network/frame-reader.ts'
import { diagnoseFrame } from '../../../protocol/mistakes/diagnose.ts'
import type { Finding, SentRequest } from '../finding.ts'
import type { Prediction } from '../lab.ts'
import type { Stage } from '../stage.ts'
import { annotate, withSize } from './frame.ts'

const POLL_MS = 10
/** Polls before giving up. Unlike a deadline, a count leaves the broker enough time on a busy machine. */
const MAX_POLLS = { incomplete: 50, received: 500 }

export const REACTIONS = {
  responded: 'It responds',
  closed: 'It closes the connection',
  waiting: 'It waits for more bytes',
  silent: 'It sends no response',
} as const

export const PREDICT_REACTION: Prediction = {
  question: 'What does the broker do?',
  choices: [REACTIONS.responded, REACTIONS.closed, REACTIONS.waiting],
}

export interface Delivery extends SentRequest {
  readonly request: ReturnType<typeof annotate>
  readonly response: ReturnType<typeof annotate> | undefined
}

/** Writes bytes unchanged to a new connection to broker 0, and observes its reaction to the first frame. */
export async function sendBytes({ cluster, clock }: Stage, bytes: Buffer): Promise<Delivery> {
  const { capture } = cluster.parts.instruments.recording
  const before = capture.exchanges.at(-1)?.number ?? 0
  const { host, port } = parseAddress(cluster.brokers[0]!.address)
  const socket = await systemNetwork.connect(host, port)
  const received = () =>
    capture.exchanges.find(
      ({ number, connection }) =>
        number > before &&
        connection.clientPort === socket.local.port &&
        connection.brokerPort === port,
    )
  const reader = new FrameReader(Number.POSITIVE_INFINITY)
  const frames: Buffer[] = []
  let isClosed = false
  const onClose = (): void => {
    isClosed = true
  }
  const onData = (chunk: Buffer) => reader.push(chunk, (frame) => frames.push(withSize(frame)))
  socket.start({ onData, onDrain: () => {}, onEnd: onClose, onClose })
  socket.write([Buffer.from(bytes)])
  for (let polls = 0; polls < MAX_POLLS[received() ? 'received' : 'incomplete']; polls++) {
    if (frames.length > 0 || isClosed || received()?.outcome === 'silent') break
    await pause(clock, POLL_MS)
  }
  const exchange = received()
  const { errors = [], refusal } = exchange ?? {}
  const response = frames[0] && annotate(frames[0], bytes)
  const outcome = response ? 'responded' : isClosed ? 'closed' : exchange ? 'silent' : 'waiting'
  const mistake = diagnoseFrame(bytes, { hasSize: true })?.description ?? null
  const result = {
    responded: `The broker responded ${errors.length > 0 ? `with ${errors.join(', ')}` : 'without an error'}.`,
    closed: `The broker closed the connection${refusal && !mistake ? `: ${refusal}` : '.'}`,
    waiting: 'The broker waits for more bytes.',
    silent:
      exchange?.outcome === 'silent'
        ? 'The broker received the request. With acks=0, it sends no response.'
        : `The broker received the request, and did not respond within ${MAX_POLLS.received * POLL_MS} ms.`,
  }[outcome]
  socket.destroy()
  return {
    hex: bytes.toString('hex'),
    outcome,
    result,
    mistake,
    request: annotate(bytes),
    response,
    errors,
  }
}

/** Reports a delivery. In the playground, the learner can edit the request and send it again. */
export const sent = (
  { request: _request, response: _response, ...sent }: Delivery,
  exercise: string,
): Finding => ({
  sent,
  exercise,
})
