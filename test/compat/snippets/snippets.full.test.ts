// @tools jdk kafka kcat confluent-kafka

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { SNIPPETS } from '../../../src/tools/console/web/topics/snippets.ts'
import { displayBytes } from '../../../src/tools/record-io/display/display-bytes.ts'
import { run } from '../../support/run.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

const python = process.env.SAMSA_TEST_PYTHON ?? 'python3'
const libraries = join(process.env.KAFKA_HOME ?? '', '*')

const commands = {
  'kcat, send': ['send.sh', 'bash'],
  Python: ['send.py', python],
  Java: ['Send.java', 'java', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', libraries],
} as const

const records = {
  text: { key: `it's "a"\nkey`, value: '{"a": "$HOME `x` \\u0041 é 😀"}', header: '\u001b[1m' },
  bytes: {
    key: Buffer.of(0, 1, 0xff, 0x0a),
    value: Buffer.of(0xfe, 0x0a),
    header: Buffer.of(0x80),
  },
  none: { key: 'gone', value: null, header: 'x' },
}

/** Shell syntax that a snippet must not execute. */
const HEADER = 'trace "$(id)` \''

const bytesOf = (value: string | Buffer | null) =>
  typeof value === 'string' ? Buffer.from(value) : value

const broker = await startBroker({ seed: { topics: { orders: {} } } })
t.teardown(() => broker.close())
const directory = temporaryDirectory(t)

for (const [name, [file, command, ...options]] of Object.entries(commands)) {
  t.test(`the ${name} snippet produces the same record`, async (t) => {
    for (const { key, value, header } of Object.values(records)) {
      const display = (bytes: string | Buffer | null) => displayBytes(bytesOf(bytes), 1000)
      const copied = SNIPPETS[name as keyof typeof commands](
        {
          topic: 'orders',
          partition: 0,
          offset: 0,
          key: display(key),
          value: display(value),
          headers: [{ name: HEADER, value: display(header) }],
        },
        broker.bootstrapServers,
      )
      const path = join(directory, file)
      await writeFile(path, copied)
      const { code, stderr } = await run(command, [...options, path])
      t.equal(code, 0, stderr)
      const sent = (await broker.topic('orders').records()).at(-1)!
      t.strictSame([sent.keyBytes, sent.valueBytes], [bytesOf(key), bytesOf(value)])
      const headers = sent.headers.map(({ name, value, valueBase64 }) => [
        name,
        valueBase64 === undefined ? Buffer.from(value!) : Buffer.from(valueBase64, 'base64'),
      ])
      t.strictSame(headers, [[HEADER, bytesOf(header)]])
    }
  })
}
