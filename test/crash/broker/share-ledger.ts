/** A record delivered to a share group member. */
export interface Delivery {
  readonly partition: number
  readonly offset: number
  /** The number of deliveries, including this one. */
  readonly deliveryCount: number
}

/** Kafka's `AcknowledgeType` */
export const AcknowledgeType = { ACCEPT: 1, RELEASE: 2, REJECT: 3 } as const
export type AcknowledgeType = (typeof AcknowledgeType)[keyof typeof AcknowledgeType]

export interface Acknowledgement {
  readonly delivery: Delivery
  readonly type: AcknowledgeType
}

/** Kafka's default. */
export const DELIVERY_LIMIT = 5
const NEVER_AGAIN = 0
const FIRST = 1

const keyOf = ({ partition, offset }: Pick<Delivery, 'partition' | 'offset'>): string =>
  `${partition}-${offset}`

function nextAfter({ delivery: { deliveryCount }, type }: Acknowledgement): number {
  const isRedelivered = type === AcknowledgeType.RELEASE && deliveryCount < DELIVERY_LIMIT
  return isRedelivered ? deliveryCount + 1 : NEVER_AGAIN
}

/**
 * Tracks the next expected delivery count of each record in a share group. If the broker was killed
 * before it responded, several counts are valid.
 */
export class ShareLedger {
  readonly problems: string[] = []
  readonly #next = new Map<string, Set<number>>()
  private readonly partitions: number
  private readonly records: number

  constructor(partitions: number, records: number) {
    this.partitions = partitions
    this.records = records
    this.#begin(0, () => new Set([FIRST]))
  }

  #begin(
    startOffset: number,
    next: (before: ReadonlySet<number> | undefined) => Set<number>,
  ): void {
    for (let partition = 0; partition < this.partitions; partition++) {
      for (let offset = startOffset; offset < this.records; offset++) {
        const key = keyOf({ partition, offset })
        this.#next.set(key, next(this.#next.get(key)))
      }
    }
  }

  /** Whether any record must still be delivered. */
  get expectsDeliveries(): boolean {
    return [...this.#next.values()].some((next) => !next.has(NEVER_AGAIN))
  }

  /** Expects no further deliveries. */
  close(): void {
    for (const key of this.#next.keys()) this.#next.set(key, new Set([NEVER_AGAIN]))
  }

  /**
   * Checks a delivery. If it is never acknowledged, it repeats with the same count after a crash.
   */
  onDelivery(delivery: Delivery): void {
    const key = keyOf(delivery)
    const next = this.#next.get(key)
    if (!next?.has(delivery.deliveryCount)) {
      const expected = [...(next ?? [])].join(' or ')
      this.problems.push(`${key} has delivery count ${delivery.deliveryCount}, not ${expected}`)
    }
    this.#next.set(key, new Set([delivery.deliveryCount]))
  }

  onAcknowledgeSent(acknowledgements: readonly Acknowledgement[]): void {
    for (const each of acknowledgements) this.#next.get(keyOf(each.delivery))!.add(nextAfter(each))
  }

  onAcknowledgeConfirmed(acknowledgements: readonly Acknowledgement[]): void {
    for (const each of acknowledgements)
      this.#next.set(keyOf(each.delivery), new Set([nextAfter(each)]))
  }

  /** Allows, but does not yet require, every record to be delivered again. */
  onResetSent(): void {
    this.#begin(0, (before) => new Set([...before!, FIRST]))
  }

  onResetConfirmed(): void {
    this.#begin(0, () => new Set([FIRST]))
  }
}
