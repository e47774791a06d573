import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { Session } from '../../support/requests/session.ts'
import type { ReportProblem } from './workload.ts'

/** Checks the previous broker's quotas, then adds, changes and removes some. */
export class Quotas {
  #round = 0

  async round(session: Session, reportProblem: ReportProblem): Promise<void> {
    const found = await this.#describe(session)
    const expected = JSON.stringify(this.#round === 0 ? [] : quotasOf(this.#round))
    if (found !== expected) reportProblem(`quotas: ${found}, not ${expected}`)
    this.#round++
    const ops = [
      { key: rateOf(this.#round), value: this.#round, remove: false },
      { key: rateOf(this.#round - 1), value: 0, remove: true },
      { key: 'request_percentage', value: this.#round + 0.5, remove: false },
    ]
    const entries = ENTITIES.map((entity) => ({ entity, ops }))
    const altered = await session.requestUnrecorded(ApiKey.AlterClientQuotas, 1, {
      entries,
      validateOnly: false,
    })
    for (const { errorCode, errorMessage } of altered.entries) {
      if (errorCode !== 0)
        reportProblem(`AlterClientQuotas failed with error ${errorCode}: ${errorMessage}`)
    }
  }

  async #describe(session: Session): Promise<string> {
    const all = { components: [], strict: false }
    const { entries } = await session.requestUnrecorded(ApiKey.DescribeClientQuotas, 1, all)
    return JSON.stringify(
      (entries as { entity: object; values: { key: string }[] }[])
        .map(({ entity, values }) => ({ entity, values: values.sort(byKey) }))
        .sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1)),
    )
  }
}

const ENTITIES = [
  [
    { entityType: 'client-id', entityName: 'app' },
    { entityType: 'user', entityName: null },
  ],
  [{ entityType: 'user', entityName: 'alice' }],
]

const rateOf = (round: number) => (round % 2 === 0 ? 'producer_byte_rate' : 'consumer_byte_rate')

const byKey = (a: { key: string }, b: { key: string }) => (a.key < b.key ? -1 : 1)

function quotasOf(round: number) {
  const values = [
    { key: rateOf(round), value: round },
    { key: 'request_percentage', value: round + 0.5 },
  ]
  return ENTITIES.map((entity) => ({ entity, values }))
}
