import { t } from '#tap'
import { unreachableHint } from '../../../../../src/tools/cli/context/connections.ts'

t.test('--bootstrap is suggested only if no option has given the address', async (t) => {
  t.match(unreachableHint('localhost:9092', false), /samsa start, or .* --bootstrap/)
  t.equal(unreachableHint('localhost:9092', true), 'start a broker with samsa start')
})
