import type { SecurityImage } from '../../../metadata/image.ts'
import { requireNone } from '../../../protocol/errors.ts'
import {
  AlterClientQuotasRequest,
  AlterClientQuotasResponse,
} from '../../../protocol/schema/alter-client-quotas.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'

const VERSION = 1

export type Quotas = SecurityImage['clientQuotas']

export const captureQuotas = ({ services }: LocalBrokers): Quotas =>
  new Map(services.metadata.security.clientQuotas)

/** Replaces all client quotas. @throws KafkaError */
export async function restoreQuotas(running: LocalBrokers, wanted: Quotas): Promise<void> {
  const current = captureQuotas(running)
  for (const [id, { entity, key, value }] of new Map([...current, ...wanted])) {
    if (current.get(id)?.value === wanted.get(id)?.value) continue
    const ops = [{ key, value, remove: !wanted.has(id) }]
    const { entries } = await running.client.send(
      AlterClientQuotasRequest,
      AlterClientQuotasResponse,
      VERSION,
      {
        entries: [{ entity, ops }],
        validateOnly: false,
      },
    )
    requireNone(entries[0]!.errorCode, entries[0]!.errorMessage)
    await running.waitForMetadata()
  }
}
