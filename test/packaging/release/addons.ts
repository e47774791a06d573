import { deepStrictEqual } from 'node:assert'
import { readFileSync } from 'node:fs'
import { Kafka, logLevel } from 'kafkajs'

/** Produces records that need both addons. The large ones are compressed in worker threads. */
export async function useAddons(bootstrapServers: string): Promise<void> {
  const kafka = new Kafka({ brokers: [bootstrapServers], logLevel: logLevel.NOTHING })
  const [admin, producer] = [kafka.admin(), kafka.producer()]
  try {
    await Promise.all([admin.connect(), producer.connect()])
    for (const topic of ['snappy', 'lz4']) {
      const configEntries = [{ name: 'compression.type', value: topic }]
      await admin.createTopics({ topics: [{ topic, configEntries }] })
      for (const bytes of [900_000, 900_000, 100]) {
        await producer.send({ topic, messages: [{ value: 'a'.repeat(bytes) }] })
      }
      deepStrictEqual((await admin.fetchTopicOffsets(topic))[0]?.high, '3')
    }
  } finally {
    await Promise.all([admin.disconnect(), producer.disconnect()])
  }
}

/** Returns the paths of the addons that a Linux process has loaded, without their hashes. */
export function loadedAddons(pid: number): string[] {
  const maps = readFileSync(`/proc/${pid}/maps`, 'utf8')
  // A failed load can leave a read-only mapping, but no data segment.
  const paths = maps.match(/(?<= rw-p .* )\/\S+(?=-[0-9a-f]{16}\.node)/g)
  return [...new Set(paths)].sort()
}

export const allAddonsIn = (directory: string): string[] =>
  ['lz4-napi', 'snappy'].map((name) => `${directory}/${name}`)
