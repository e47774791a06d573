/** A record that a member of a share group was given. */
export interface Delivery {
  readonly partition: number
  readonly offset: number
  /** With this one. */
  readonly deliveryCount: number
}

/** Kafka's `AcknowledgeType` */
export const AcknowledgeType = { ACCEPT: 1, RELEASE: 2, REJECT: 3 } as const
export type AcknowledgeType = (typeof AcknowledgeType)[keyof typeof AcknowledgeType]

/** What a member says of a record. */
export interface Said {
  readonly delivery: Delivery
  readonly type: AcknowledgeType
}

/** Kafka's default. */
export const DELIVERY_LIMIT = 5
const NEVER_AGAIN = 0
const FIRST = 1

const keyOf = ({ partition, offset }: Pick<Delivery, 'partition' | 'offset'>): string =>
  `${partition}-${offset}`

function nextAfter({ delivery: { deliveryCount }, type }: Said): number {
  const comesBack = type === AcknowledgeType.RELEASE && deliveryCount < DELIVERY_LIMIT
  return comesBack ? deliveryCount + 1 : NEVER_AGAIN
}

/**
 * What has to become of each record in a share group: which delivery is its next, if there is one. Where
 * the broker was killed before it answered, there are several possibilities.
 */
export class ShareLedger {
  readonly problems: string[] = []
  readonly #next = new Map<string, Set<number>>()

  constructor(
    private readonly partitions: number,
    private readonly records: number,
  ) {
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

  /** Whether a record has to come. */
  get isWaiting(): boolean {
    return [...this.#next.values()].some((next) => !next.has(NEVER_AGAIN))
  }

  /** Nothing comes any more. */
  close(): void {
    for (const key of this.#next.keys()) this.#next.set(key, new Set([NEVER_AGAIN]))
  }

  /** Who gets a record and says nothing of it is as if it had never come, once the broker is gone. */
  take(delivery: Delivery): void {
    const key = keyOf(delivery)
    const next = this.#next.get(key)
    if (!next?.has(delivery.deliveryCount)) {
      const expected = [...(next ?? [])].join(' or ')
      this.problems.push(`${key} came as delivery ${delivery.deliveryCount}, not ${expected}`)
    }
    this.#next.set(key, new Set([delivery.deliveryCount]))
  }

  send(said: readonly Said[]): void {
    for (const each of said) this.#next.get(keyOf(each.delivery))!.add(nextAfter(each))
  }

  answered(said: readonly Said[]): void {
    for (const each of said) this.#next.set(keyOf(each.delivery), new Set([nextAfter(each)]))
  }

  /** The group may begin anew, with all records. */
  sendReset(): void {
    this.#begin(0, (before) => new Set([...before!, FIRST]))
  }

  answeredReset(): void {
    this.#begin(0, () => new Set([FIRST]))
  }
}
