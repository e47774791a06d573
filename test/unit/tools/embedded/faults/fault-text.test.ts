import { t } from '#tap'
import { checkFaultSpec } from '../../../../../src/tools/embedded/faults/check-spec.ts'
import { parseFault } from '../../../../../src/tools/embedded/faults/fault-text.ts'
import { assertMatch } from '../../../../support/assert-match.ts'

t.test('parses command-line faults', async (t) => {
  const cases: [text: string, spec: object][] = [
    ['{"kind":"down"}', { kind: 'down' }],
    ['down', { kind: 'down' }],
    ['error:Produce:NOT_LEADER_OR_FOLLOWER', { api: 'Produce', error: 'NOT_LEADER_OR_FOLLOWER' }],
    [
      'error:Produce+Fetch:6,topic=orders,partition=1,times=2,once',
      { api: ['Produce', 'Fetch'], error: 6, topic: 'orders', partition: 1, times: 2, once: true },
    ],
    ['error:*:-1:not today', { api: '*', error: -1, message: 'not today' }],
    ['delay:Fetch:250:after,probability=0.5,seed=7', { ms: 250, when: 'after', probability: 0.5 }],
    ['disconnect:Heartbeat:before,group=/^b/,onCall=3', { group: '/^b/', onCall: 3 }],
    [
      'error:POST /subjects/*/versions:42201,times=2',
      { api: 'POST /subjects/*/versions', error: 42201, times: 2 },
    ],
    ['drop:Metadata,clientId=shop', { api: 'Metadata', clientId: 'shop' }],
    ['throttle:Produce:100', { api: 'Produce', ms: 100 }],
    ['blackhole:shop', { kind: 'blackhole', clientId: 'shop' }],
    ['corrupt', { kind: 'corrupt' }],
    ['capVersions:Fetch:11', { api: 'Fetch', max: 11 }],
    ['asVersion:2.8', { release: '2.8' }],
    ['ioError::ENXIO:orders-0', { kind: 'ioError', code: 'ENXIO', path: 'orders-0' }],
    ['diskFull,path=x=y', { kind: 'diskFull', path: 'x=y' }],
  ]
  for (const [text, spec] of cases) assertMatch(t, checkFaultSpec(parseFault(text)), spec, text)
  t.equal('operation' in parseFault('ioError::EIO'), false)
})

t.test('rejects invalid fault text', async (t) => {
  for (const text of ['', 'x', '{', 'toString', 'down:now', 'error:Produce:1:a:b', 'down,x']) {
    t.throws(() => checkFaultSpec(parseFault(text)), TypeError, text)
  }
})

t.test('suggests the name of a misspelled API or error', async (t) => {
  const check = (text: string) => () => checkFaultSpec(parseFault(text))
  t.throws(check('drop:produce'), /got produce \(did you mean Produce\?\)$/)
  t.throws(check('drop:Fetch+Heartbeet'), /did you mean Heartbeat\?/)
  t.throws(check('error:Fetch:not_coordinator'), /did you mean NOT_COORDINATOR\?/)
  t.throws(check('drop:xxxxxxxxxxxx'), /got xxxxxxxxxxxx$/)
})

t.test('a fault of a whole broker can select the broker', async (t) => {
  for (const kind of ['down', 'diskFull', 'ioError', 'fenceBroker'])
    t.strictSame(checkFaultSpec(parseFault(`${kind},broker=1`)), { kind, broker: 1 })
})
