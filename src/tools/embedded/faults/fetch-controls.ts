import type { FetchControl, HandlerResponse, Peer } from '../../../network/handler.ts'
import type { Exchange } from '../../../network/interceptor.ts'
import { isPromise } from '../../../util/is-promise.ts'
import type { ActiveFault } from './active-fault.ts'
import type { RequestMatcher } from './request-matcher.ts'

type Response = HandlerResponse<unknown> | Promise<HandlerResponse<unknown>>

/** The time during which a `delay` fault withholds its partitions from one connection. */
interface Delay {
  readonly matcher: RequestMatcher
  /** The delay has elapsed, and the next read returns the partitions. */
  isOver: boolean
  /** A fetch has had the chance to read them since. */
  isRead: boolean
}

/** Controls one Fetch or ShareFetch request. */
export class ControlledFetch implements FetchControl {
  mustRespond = false
  onMustRespond: (() => void) | undefined
  /** Each selects partitions that must return no records. */
  readonly withheld: ((topic: string, partition: number) => boolean)[] = []

  readonly beforeReading: (() => void)[] = []

  checked(): void {
    for (const listener of this.beforeReading) listener()
  }

  withholds(topic: string, partition: number): boolean {
    return this.withheld.some((selects) => selects(topic, partition))
  }

  /** Ends the wait for records. */
  respond(): void {
    this.mustRespond = true
    this.onMustRespond?.()
  }
}

/** Lets faults withhold partitions from fetches, and interrupt the fetches that are waiting. */
export class FetchControls {
  readonly inFlight = new Map<ControlledFetch, Exchange>()
  readonly #delays = new WeakMap<Peer, Map<ActiveFault, Delay>>()

  /** Runs a fetch under a new control. */
  run(exchange: Exchange, proceed: (control: ControlledFetch) => Response): Response {
    const control = new ControlledFetch()
    exchange.context.fetchControl = control
    const delays = this.#delays.get(exchange.context.peer)
    for (const [fault, delay] of delays ?? []) {
      if (delay.isRead) delays!.delete(fault)
      else this.#apply(control, delay)
    }
    const response = proceed(control)
    if (!isPromise(response)) return response
    this.inFlight.set(control, exchange)
    return response.finally(() => this.inFlight.delete(control))
  }

  /** Completes the waiting fetches that a new fault may select, without records. Their successors meet it. */
  interrupt(matcher: RequestMatcher): void {
    for (const [control, exchange] of this.inFlight) {
      if (!matcher.concerns(exchange)) continue
      control.withheld.push((topic, partition) => matcher.isPartition(topic, partition))
      control.respond()
    }
  }

  /** Completes the waiting fetches from which a fault may have withheld records. */
  release(): void {
    for (const control of this.inFlight.keys()) if (control.withheld.length > 0) control.respond()
  }

  isDelaying(peer: Peer, fault: ActiveFault): boolean {
    return this.#delays.get(peer)?.has(fault) ?? false
  }

  /** Withholds the selected partitions from this fetch and later ones on its connection for `ms`. */
  delay(
    control: ControlledFetch,
    peer: Peer,
    fault: ActiveFault,
    matcher: RequestMatcher,
    ms: number,
  ): void {
    const delay: Delay = { matcher, isOver: false, isRead: false }
    this.#delays.getOrInsertComputed(peer, () => new Map()).set(fault, delay)
    this.#apply(control, delay)
    void fault.wait(peer, ms).then(() => {
      delay.isOver = true
      for (const [each, { context }] of this.inFlight) if (context.peer === peer) each.respond()
    })
  }

  #apply(control: ControlledFetch, delay: Delay): void {
    // Waiting would let a record that is produced later through without a delay.
    control.mustRespond ||= delay.isOver
    delay.isRead = delay.isOver
    control.withheld.push((topic, partition) => {
      if (!delay.matcher.isPartition(topic, partition)) return false
      delay.isRead = delay.isOver
      return !delay.isOver
    })
  }
}
