// @tools npm qemu-arm64
// @timeout 600

import { spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { basename, resolve } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { Kafka, logLevel } from 'kafkajs'
import { t } from '#tap'
import { run } from '../../support/run.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { allAddonsIn, loadedAddons, useAddons } from './addons.ts'
import { releasedFiles } from './built.ts'
import { withoutLibatomic } from './libatomic.ts'

const { LC_SEGMENT_64, loadCommands } = (await import(
  resolve('scripts/release/macho-file.ts')
)) as {
  LC_SEGMENT_64: number
  loadCommands(file: Buffer): Iterable<{ command: number; at: number }>
}
const { addonAssets } = (await import(resolve('scripts/release/binaries.ts'))) as {
  addonAssets(platform: string): Record<string, string>
}
const LC_DYLD_CHAINED_FIXUPS = 0x80000034

/** Offsets and values of the header fields for file format and CPU type. */
const HEADERS = {
  'linux-arm64': [
    [0, 0x464c457f],
    [16, 0x00b70003],
  ],
  'darwin-arm64': [
    [0, 0xfeedfacf],
    [4, 0x0100000c],
  ],
  // Relative to the PE header, to which the DOS header points.
  'win32-x64': [
    [0, 0x00004550],
    [4, 0x000b8664],
  ],
} as const
const BYTES_MAX = 190_000_000
/** The fuse that makes Node run the embedded application. */
const FUSE = 'NODE_SEA_FUSE_fce680ab2cc467b6e072b8b5df1996b2:1'

/** Returns an asset of a single executable. Its name and its content each follow a 64-bit length. */
function embeddedAsset(file: Buffer, name: string): Buffer {
  const key = Buffer.concat([Buffer.alloc(8), Buffer.from(name)])
  key.writeUInt32LE(name.length)
  const lengthAt = file.lastIndexOf(key) + key.length
  return file.subarray(lengthAt + 8).subarray(0, file.readUInt32LE(lengthAt))
}

const files = await releasedFiles(['executable'], Object.keys(HEADERS))
const executableOf = (platform: string): string =>
  files.find((file) => basename(file).includes(platform))!

for (const [platform, headers] of Object.entries(HEADERS)) {
  t.test(
    `${platform}: the executable has the platform's format and contains the command`,
    async (t) => {
      const file = readFileSync(executableOf(platform))
      const start = platform === 'win32-x64' ? file.readUInt32LE(0x3c) : 0
      for (const [at, value] of headers) t.equal(file.readUInt32LE(start + at), value, `at ${at}`)
      t.ok(file.includes(FUSE), 'Node looks for the command')
      const command = gunzipSync(embeddedAsset(file, 'command.js.gz'))
      t.ok(command.includes('samsa is ready at'), 'it contains the command')
      for (const [name, path] of Object.entries(addonAssets(platform))) {
        t.ok(path.includes(platform) && file.includes(readFileSync(path)), name)
      }
      t.ok(file.length <= BYTES_MAX, `${file.length} bytes`)
    },
  )
}

t.test('darwin-arm64: macOS finds the fixups of every segment', async (t) => {
  const file = readFileSync(executableOf('darwin-arm64'))
  const commands = [...loadCommands(file)]
  const starts = commands
    .filter(({ command }) => command === LC_SEGMENT_64)
    .map(({ at }) => file.readBigUInt64LE(at + 24))
  const { at } = commands.find(({ command }) => command === LC_DYLD_CHAINED_FIXUPS)!
  const header = file.readUInt32LE(at + 8)
  const table = header + file.readUInt32LE(header + 4)
  t.equal(file.readUInt32LE(table), starts.length, 'segment count')
  let found = 0
  for (const [i, start] of starts.entries()) {
    const entry = file.readUInt32LE(table + 4 + 4 * i)
    if (entry === 0) continue
    found++
    // From the start of the program, which is the second segment.
    t.equal(file.readBigUInt64LE(table + entry + 8), start - starts[1]!, `segment ${i}`)
  }
  t.equal(found, 2, 'those with data have fixups')
})

t.test('linux-arm64: a client produces and consumes, without libatomic', async (t) => {
  const executable = executableOf('linux-arm64')
  const env = {
    PATH: process.env.PATH,
    HOME: temporaryDirectory(t),
    QEMU_LD_PREFIX: '/usr/aarch64-linux-gnu',
    ...withoutLibatomic(t),
  }
  const emulated = ['qemu-aarch64', executable]
  const options = ['start', '--memory', '--port', '0', '--log-level', 'warn']
  const child = spawn('env', [...emulated, ...options], { env })
  t.teardown(() => child.kill('SIGKILL'))
  let printed = ''
  child.stdout.on('data', (text) => {
    printed += text
  })
  // An emulated start is slow on a busy machine.
  const [, server] = await until(
    () => /ready at (\S+:\d+),/.exec(printed),
    'samsa to be ready',
    120_000,
  )
  const kafka = new Kafka({ brokers: [server!], logLevel: logLevel.NOTHING })
  const producer = kafka.producer()
  t.teardown(() => producer.disconnect())
  await producer.connect()
  await producer.send({ topic: 'greetings', messages: [{ value: 'hello' }] })
  const recordsArgs = [...emulated, 'records', 'greetings', '--bootstrap', server!]
  t.match(await run('env', recordsArgs, { env: env as Record<string, string> }), {
    code: 0,
    stdout: /hello/,
  })
  await useAddons(server!)
  t.strictSame(loadedAddons(child.pid!), allAddonsIn(`${env.HOME}/.cache/samsa/addons`))
})
