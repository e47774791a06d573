import { t } from '#tap'
import { apis } from '../../../../src/protocol/apis.ts'
import { annotateRequest, annotateResponse } from '../../../../src/tools/capture/annotate/frame.ts'
import { apiExample } from '../../../../src/tools/protocol-reference/index.ts'

const BROKEN = ['malformed', 'left over', 'omitted', 'unknown tag']

t.test('each API has a fully annotated example', async (t) => {
  for (const api of apis.values()) {
    const example = await apiExample(api.name)
    if (example === undefined) {
      t.fail(`no example of ${api.name}`)
      continue
    }
    const { version, request, response } = example
    t.equal(version, api.request.advertised.max)
    for (const frame of [request, response]) t.equal(frame.readInt32BE(), frame.length - 4)

    const annotatedRequest = annotateRequest(request.subarray(4))
    const annotatedResponse = annotateResponse(response.subarray(4), api, version)
    t.equal(annotatedRequest.api, api)
    for (const { annotations } of [annotatedRequest, annotatedResponse]) {
      t.strictSame(
        annotations.filter(({ type }) => BROKEN.includes(type)),
        [],
        api.name,
      )
    }
  }
})
