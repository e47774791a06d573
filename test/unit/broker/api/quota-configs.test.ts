import { t } from '#tap'
import { describeConfigs } from '../../../../src/broker/api/describe-configs.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import {
  type Body,
  broker,
  configOf,
  denyingAuthorizer,
  ScriptedController,
  sendRequest,
  servicesOf,
  setting,
  stateOf,
} from '../admin-fixtures.ts'

const BROKER = 4

type State = ReturnType<typeof stateOf>

/** Returns a function that sends DescribeConfigs to a broker with this state. */
function configDescriber(state: State): (resource: object, more?: object) => Promise<Body[]> {
  const config = configOf({})
  config.update(state)
  const services = servicesOf({
    state,
    config,
    controller: new ScriptedController(() => ({})),
    authorizer: denyingAuthorizer(() => false),
  })
  return async (resource, more) => {
    const resources = [{ resourceType: BROKER, ...resource }]
    const { results } = await sendRequest(describeConfigs(services), 4, { resources, ...more })
    return results[0].configs
  }
}

t.test('dynamic-only configs have a type and are listed first when set', async (t) => {
  const [leader, follower] = ['leader', 'follower'].map((of) => `${of}.replication.throttled.rate`)
  const configs = configDescriber(
    stateOf(
      broker(1),
      setting(BROKER, '1', leader!, '123'),
      setting(BROKER, '', leader!, '5'),
      setting(BROKER, '', follower!, '456'),
    ),
  )
  const describe = async (resourceName: string): Promise<Body[]> => {
    const options = { includeSynonyms: true, includeDocumentation: false }
    return (await configs({ resourceName, configurationKeys: null }, options)).slice(0, 2)
  }
  const rate = { isSensitive: false, readOnly: false, configType: 5 }
  assertMatch(t, await describe('1'), [
    { ...rate, name: follower, value: '456', configSource: 3 },
    {
      ...rate,
      name: leader,
      value: '123',
      configSource: 2,
      synonyms: [
        { name: leader, value: '123', source: 2 },
        { name: leader, value: '5', source: 3 },
      ],
    },
  ])
  assertMatch(t, await describe(''), [
    { ...rate, name: leader, value: '5', configSource: 3 },
    { ...rate, name: follower, value: '456', configSource: 3 },
  ])
})

t.test('a listener-prefixed config has the type of its base config', async (t) => {
  const name = 'listener.name.plaintext.ssl.keystore.type'
  const secret = 'listener.name.plaintext.ssl.keystore.password'
  const configs = configDescriber(
    stateOf(broker(1), setting(BROKER, '1', name, 'PEM'), setting(BROKER, '1', secret, 'x')),
  )
  const described = await configs({ resourceName: '1', configurationKeys: [name, secret] })
  const entries = new Map(described.map((entry) => [entry.name, entry]))
  t.match(entries.get(name), { value: 'PEM', isSensitive: false, configSource: 2, configType: 2 })
  t.match(entries.get(secret), { value: null, isSensitive: true, configSource: 2, configType: 9 })
})
