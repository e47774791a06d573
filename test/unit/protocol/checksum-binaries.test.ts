import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import fc from 'fast-check'
import t from 'tap'
import { crc32c } from '../../../src/protocol/records/crc32c.js'
import { hasSse42, loadNative, loadSse42 } from '../../../src/protocol/records/native-binary.js'

const { buf } = createRequire(import.meta.url)('crc-32/crc32c')
const expected = (bytes: Uint8Array): number => buf(bytes) >>> 0

type Binary = { crc32c(bytes: Uint8Array): number }

t.test('SSE 4.2 is looked for among the flags of x64', async (t) => {
  const info = (flags: string) => `processor\t: 0\nflags\t\t: fpu ${flags}\nbugs\t\t:\n`
  t.ok(hasSse42(info('sse4_1 sse4_2 popcnt')))
  t.ok(hasSse42(info('sse4_2')))
  t.notOk(hasSse42(info('sse sse2 pni')), 'qemu64')
  t.notOk(hasSse42(info('ssse3 sse4_1 sse4a')))
  t.notOk(hasSse42('processor\t: 0\nFeatures\t: fp asimd crc32\n'), 'an emulator on ARM')
  t.notOk(hasSse42(''))
})

t.test('the binary for SSE 4.2 is used just where it can be', async (t) => {
  const { header } = process.report.getReport() as { header: { glibcVersionRuntime?: string } }
  const cpuinfo = existsSync('/proc/cpuinfo') ? readFileSync('/proc/cpuinfo', 'latin1') : ''
  const isGlibc = header.glibcVersionRuntime !== undefined
  const fits = isGlibc && process.arch === 'x64' && cpuinfo.includes(' sse4_2')
  t.equal(loadSse42('crc32-sse42') !== undefined, fits)
  t.equal(loadSse42('no-such-package'), undefined)
})

t.test('all ways give one sum, for any length at any place', async (t) => {
  const bytes = Buffer.alloc(2 * 1024 * 1024)
  for (let at = 0; at < bytes.length; at++) bytes[at] = Math.imul(at, 0x9e3779b1) >>> 24
  t.equal(crc32c(bytes, 3, 1000), expected(bytes.subarray(3, 1000)), 'before a package is loaded')
  t.equal(crc32c(bytes), expected(bytes), 'which so much does')
  const binaries = [loadSse42('crc32-sse42'), loadNative('@node-rs/crc32')]
  const sums = [crc32c, ...binaries.flatMap((each) => (each ? [(each as Binary).crc32c] : []))]
  const length = fc.oneof(fc.nat(64), fc.nat(100_000))
  fc.assert(
    fc.property(fc.nat(64), length, (start, count) => {
      const part = bytes.subarray(start, start + count)
      return sums.every((sum) => sum(part) === expected(part))
    }),
    { seed: 1 },
  )
})
