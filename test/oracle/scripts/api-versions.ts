import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { apis } from '../../../src/protocol/apis.ts'
import type { Script } from '../support/script.ts'

const SOFTWARE = { clientSoftwareName: 'oracle', clientSoftwareVersion: '1.0' }

/** Version negotiation, and requests with unsupported versions. */
export const apiVersions: Script = {
  name: 'api-versions',
  async run(t) {
    for (const version of [0, 1, 2, 3, 4, 5]) {
      const body = await t.requestUnrecorded(ApiKey.ApiVersions, version, SOFTWARE)
      // recordings.test.ts compares the list of APIs.
      const { apiKeys, finalizedFeaturesEpoch, ...rest } = body
      t.record(`features: ApiVersions v${version}`, {
        kind: 'response',
        body: { ...rest, epochKnown: finalizedFeaturesEpoch > 0, some: apiKeys.length > 20 },
        bytes: Buffer.alloc(0),
      })
    }
    for (const version of [3, 4]) {
      for (const bad of ['', ' x', 'a b', '-a', 'ü']) {
        const name = { ...SOFTWARE, clientSoftwareName: bad }
        const number = { ...SOFTWARE, clientSoftwareVersion: bad }
        await t.request(
          `software name '${bad}' [INVALID_REQUEST]`,
          ApiKey.ApiVersions,
          version,
          name,
          {
            on: 'software',
          },
        )
        await t.request(
          `software version '${bad}' [INVALID_REQUEST]`,
          ApiKey.ApiVersions,
          version,
          number,
          {
            on: 'software',
          },
        )
      }
    }
    const { clusterId } = await t.requestUnrecorded(ApiKey.Metadata, 12, { topics: [] })
    for (const [name, id] of Object.entries({ this: clusterId, another: 'other', no: null })) {
      for (const nodeId of [1, 2, -1]) {
        const body = { ...SOFTWARE, clusterId: id, nodeId }
        await t.request(`${name} cluster, node ${nodeId}`, ApiKey.ApiVersions, 5, body)
      }
    }
    const client = t.connection('newer')
    t.record(
      'a future version: ApiVersions v99 [UNSUPPORTED_VERSION]',
      await client.sendBytes(ApiKey.ApiVersions, 3, [Buffer.from([1, 1, 0])], {
        headerApiVersion: 99,
      }),
    )
    for (const api of apis.values()) {
      if (api.key === ApiKey.ApiVersions) continue
      const version = api.request.versions.max + 90
      const response = await t
        .connection(`future ${api.key}`)
        .sendBytes(api.key, api.request.versions.max, [Buffer.alloc(8)], {
          headerApiVersion: version,
          timeoutMs: 5_000,
        })
      t.record(`a future version: ${api.name} [CLOSED]`, response)
    }
  },
}
