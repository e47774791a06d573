import { t } from '#tap'
import { describeUserScramCredentials } from '../../../../src/broker/api/describe-user-scram-credentials.ts'
import { MetadataState } from '../../../../src/metadata/metadata-state.ts'
import type { RequestContext } from '../../../../src/network/handler.ts'
import type { DescribeUserScramCredentialsResponse } from '../../../../src/protocol/schema/describe-user-scram-credentials.ts'
import { allowEverything } from '../../../../src/security/authorizer.ts'

t.test('a request for very many users does not block other clients', async (t) => {
  const services = { metadata: new MetadataState('cluster'), authorizer: allowEverything }
  // A quadratic search for duplicates would not finish before the test times out.
  const names = Array.from({ length: 300_000 }, (_, index) => ({ name: `user-${index}` }))
  const response = await describeUserScramCredentials(services).handle({} as RequestContext, {
    users: [...names, names[0]],
  })
  const { results } = response as DescribeUserScramCredentialsResponse
  t.equal(results.length, names.length)
  const twice = results.filter(({ errorMessage }) => errorMessage?.includes('twice'))
  t.strictSame(
    twice.map(({ user }) => user),
    ['user-0'],
  )
})
