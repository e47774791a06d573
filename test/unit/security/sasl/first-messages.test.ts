import { t } from '#tap'
import { parseInitialResponse } from '../../../../src/security/sasl/oauth/initial-response.ts'
import { extensionOf, parseClientFirst } from '../../../../src/security/sasl/scram/messages.ts'

t.test('the last value of a repeated extension wins', async (t) => {
  const first = parseClientFirst(Buffer.from('n,,n=alice,r=abc,a=1,xa=2,a=3=4,b=5'))
  t.equal(extensionOf(first, 'a'), '3=4')
  t.equal(extensionOf(first, 'b'), '5')
  t.equal(extensionOf(first, 'c'), undefined)

  const pairs = ['auth=Bearer one', 'auth=Bearer two', 'xauth=Bearer three', '']
  const response = parseInitialResponse(Buffer.from(`n,,\x01${pairs.join('\x01')}\x01`))
  t.equal(response.token, 'two')
})
