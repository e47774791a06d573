import { t } from '#tap'
import * as browserCrypto from '../../../src/env/browser/crypto.ts'
import { NodeDisk } from '../../../src/env/browser/disk/node-disk.ts'
import { Buffer as BrowserBuffer } from '../../../src/env/browser/globals.ts'
import { createSecureContext } from '../../../src/env/browser/net/tls.ts'
import { Timeline } from '../../../src/env/browser/time/timeline.ts'
import * as browserZlib from '../../../src/env/browser/zlib.ts'
import * as nodeCrypto from '../../../src/env/crypto.ts'
import { seededRandom } from '../../../src/env/random.ts'
import * as nodeZlib from '../../../src/env/zlib.ts'

const bytes = seededRandom(1).bytes(10_000)

t.test("hashes, gzip and base64url match Node's", async (t) => {
  for (const name of ['md5', 'sha1', 'sha256', 'sha512']) {
    const [found, wanted] = [browserCrypto, nodeCrypto].map((crypto) => [
      crypto.createHash(name).update('é').update(bytes).digest('hex'),
      crypto.createHmac(name, 'key').update(bytes).digest(),
      crypto.pbkdf2Sync('password', bytes, 3, 32, name),
    ])
    t.strictSame(found, wanted, name)
  }
  const compressed = nodeZlib.gzipSync(bytes, { level: -1 })
  t.ok(bytes.equals(nodeZlib.gunzipSync(browserZlib.gzipSync(bytes, { level: -1 }))))
  t.ok(bytes.equals(browserZlib.gunzipSync(compressed)))
  t.throws(() => browserZlib.gunzipSync(compressed.subarray(0, 5000)))
  t.throws(() => browserZlib.gunzipSync(compressed, { maxOutputLength: 9999, chunkSize: 64 }), {
    code: 'ERR_BUFFER_TOO_LARGE',
  })
  const text = bytes.toString('base64url')
  t.equal(BrowserBuffer.from(text, 'base64url').subarray(3).toString('base64url'), text.slice(4))
})

t.test('a missing feature is reported by name', async (t) => {
  t.throws(() => createSecureContext(), /TLS is not available in the browser/)
  t.throws(() => new NodeDisk(), /The file system is not available in the browser/)
})

t.test('virtual time follows the rate, and ignores stalls', async (t) => {
  let realMs = 0
  const timeline = new Timeline({ nowMs: () => realMs, wake: () => {} })
  const after = (ms: number): number => {
    realMs += ms
    for (let turn = 0; turn < 10; turn++) timeline.run()
    return timeline.clock.now()
  }
  const events: string[] = []
  timeline.clock.after(10, () =>
    timeline.enqueue(() => events.push(`work at ${timeline.clock.now()}`)),
  )
  timeline.clock.after(11, () => events.push('timeout'))
  timeline.setRate(0)
  timeline.enqueue(() => events.push('task'))
  t.equal(after(50), 0)
  t.strictSame(events, ['task'])
  timeline.setRate(0.5)
  t.equal(after(40), 20)
  t.strictSame(events, ['task', 'work at 10', 'timeout'])
  t.equal(after(3_600_000), 70)
  timeline.hold(500)
  t.equal(after(499), 70)
  t.equal(after(21), 80)
})
