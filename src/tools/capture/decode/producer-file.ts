import { crc32c } from '../../../protocol/records/crc32c.ts'
import { counted } from '../../../util/format.ts'
import { explainBytes } from '../explain/explain.ts'
import type { ChunkReader } from './chunk-reader.ts'
import type { Section } from './section.ts'

const CRC_END = 6
const MAX_BYTES = 64 * 1024 * 1024

/** Explains a producer state snapshot (`.snapshot`, schema `ProducerSnapshot`). */
export async function* producerSections(reader: ChunkReader): AsyncGenerator<Section> {
  const bytes = await reader.take(MAX_BYTES)
  let count = 0
  const parts = explainBytes(bytes, (run) => {
    run.int16('version')
    const computed = crc32c(bytes, Math.min(CRC_END, bytes.length))
    run.uint32('crc', (crc) => (crc === computed ? 'valid' : `invalid: expected ${computed}`))
    count = run.int32('producerEntries')
    for (let index = 0; index < count; index++) {
      const path = `producerEntries[${index}]`
      run.int64(`${path}.producerId`)
      run.int16(`${path}.epoch`)
      run.int32(`${path}.lastSequence`)
      run.int64(`${path}.lastOffset`)
      run.int32(`${path}.offsetDelta`, () => 'last offset minus first offset of the last batch')
      run.int64(`${path}.timestamp`)
      run.int32(`${path}.coordinatorEpoch`)
      run.int64(`${path}.currentTxnFirstOffset`, (first) =>
        first === -1 ? 'no open transaction' : 'first offset of the open transaction',
      )
    }
    if (run.remaining > 0) run.fail('', `${run.remaining} bytes follow the last producer`)
  })
  const title = counted(count, 'producer')
  yield { title, notes: [], offset: 0, bytes, parts }
}
