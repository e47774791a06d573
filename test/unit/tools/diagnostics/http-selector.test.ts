import { t } from '#tap'
import {
  type HttpSelector,
  httpMatcher,
  isHttpSelector,
  selectsRegistryPath,
} from '../../../../src/tools/diagnostics/http-selector.ts'
import { registryRoutes } from '../../../../src/tools/schema-registry/http/routes/index.ts'

t.test('a selector matches only its requests', async (t) => {
  const cases: [HttpSelector, method: string, path: string, matches: boolean][] = [
    ['POST /subjects/*/versions', 'POST', '/subjects/orders-value/versions', true],
    ['POST /subjects/*/versions', 'GET', '/subjects/orders-value/versions', false],
    ['POST /subjects/*/versions', 'POST', '/subjects/orders-value', false],
    ['POST /subjects/*/versions', 'POST', '/subjects/a%2Fb/versions', true],
    ['/subjects/a%2Fb/versions', 'POST', '/subjects/a%2fb/versions', true],
    ['/subjects/:.ctx:a', 'GET', '/subjects/%3A.ctx%3Aa', true],
    ['/schemas/**', 'GET', '/schemas/ids/1/versions', true],
    ['/schemas/**', 'GET', '/subjects', false],
    ['/**', 'DELETE', '/subjects', true],
    ['/subjects/%', 'GET', '/subjects/%', true],
  ]
  for (const [selector, method, path, matches] of cases) {
    t.equal(httpMatcher(selector)(method, path), matches, `${selector}: ${method} ${path}`)
  }
  for (const text of ['Produce', '*', 'PATCH /x', 'GET', 'GET x', '/a b']) {
    t.notOk(isHttpSelector(text), text)
  }
})

t.test('every registry route is a known path, and a misspelt one is not', async (t) => {
  t.strictSame(
    registryRoutes.filter(({ path }) => !selectsRegistryPath(`/${path.slice(1)}`)),
    [],
  )
  t.ok(selectsRegistryPath('POST /contexts/.a/subjects/**'))
  t.notOk(selectsRegistryPath('POST /subject/*/versions'))
  t.notOk(selectsRegistryPath('/subjects/*/version'))
})
