import { t } from '#tap'
import { containerRegistryPort } from '../../../../../src/tools/cli/start/options/container.ts'

t.test('environment variables enable the schema registry in a container', (t) => {
  t.equal(containerRegistryPort({}), undefined)
  t.equal(containerRegistryPort({ SCHEMA_REGISTRY_HOST_NAME: 'schema-registry' }), 8081)
  t.equal(containerRegistryPort({ SCHEMA_REGISTRY_LISTENERS: 'http://0.0.0.0:18081' }), 18081)
  // Kubernetes sets this variable for a service named schema-registry.
  t.equal(containerRegistryPort({ SCHEMA_REGISTRY_PORT: 'tcp://127.0.0.1:8081' }), undefined)
  for (const wrong of ['8081', 'http://0.0.0.0', 'http://a:1,http://b:2', 'http://a:70000']) {
    t.throws(() => containerRegistryPort({ SCHEMA_REGISTRY_LISTENERS: wrong }), {
      message: `SCHEMA_REGISTRY_LISTENERS=${wrong}: expected one address, such as http://0.0.0.0:8081`,
    })
  }
  t.end()
})
