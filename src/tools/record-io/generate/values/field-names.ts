/** The table of realistic values, by field name. */
import type { Faker } from '@faker-js/faker'
import type { Sequence } from './sequence.ts'
import { epochText, type TimeUnit, timeUnitOf } from './time-units.ts'
import { uuid } from './uuid.ts'

/** The values that a field's name suggests, for each type that the field may have. */
export interface Meaning {
  readonly text?: (sequence: Sequence) => string
  readonly range?: readonly [min: number, max: number, decimalPlaces?: number]
  /** Returns epoch milliseconds. */
  readonly time?: (sequence: Sequence) => number
  /** The unit of a time as a number (default: depends on the type). */
  readonly unit?: TimeUnit | undefined
  /** The length of binary data, in bytes. */
  readonly bytes?: number
  /** Whether an integer counts the records. */
  readonly isCounter?: boolean
}

const YEAR_MS = 365.25 * 24 * 3600 * 1000
const now = ({ nowMs }: Sequence): number => nowMs
const birth = (sequence: Sequence): number =>
  Math.floor(sequence.nowMs - (18 + 62 * sequence.fraction()) * YEAR_MS)
const isoDate = (ms: number): string => new Date(ms).toISOString().slice(0, 10)

/** Reuses the values of a slow method of Faker. */
const pooled = (generate: (faker: Faker) => string): Meaning => ({
  text: (sequence) => sequence.pooled(generate),
})

const hexId = (bytes: number): Meaning => ({
  text: ({ faker }) => faker.string.hexadecimal({ length: 2 * bytes, casing: 'lower', prefix: '' }),
  range: [1, 1000, 0],
  bytes,
})

const PERSON =
  '(user|person|people|customer|client|author|employee|member|contact|student|patient|driver|passenger|player|owner|buyer|sender|recipient|holder|manager|artist)s?'
const DURATION =
  '(response|processing|elapsed|wait|load|total|exec(ution)?|exp(osure)?|cpu|self|idle|busy|gc|queue|render|watch|play|air|over|run|up|down|life|travel|dwell|lead|round_trip)_time|time_(taken|spent|elapsed|to_.*)|duration|latency'
const EVENT =
  'created|updated|modified|deleted|received|sent|published|started|ended|finished|completed|expires'

const ELAPSED: Meaning = { range: [1, 1000, 0] }
export const IDENTIFIER: Meaning = { text: uuid, range: [1, 1000, 0], isCounter: true }

/**
 * Each pattern matches the last words of `type_name.field_name`. An underscore matches either separator,
 * or none. The first match wins.
 */
const TABLE: readonly (readonly [string, Meaning])[] = [
  ['trace_id', hexId(16)],
  ['span_id', hexId(8)],
  ['(?<=\\.)id|^(.+)\\.\\1_id', IDENTIFIER],
  ['id|uuid|guid|userid', { text: uuid, range: [1, 1000, 0] }],
  ['e_mail(_address)?', { text: emailAddress }],
  ['(first|given)_name', { text: ({ faker }) => faker.person.firstName() }],
  ['(last|family|sur)_name', { text: ({ faker }) => faker.person.lastName() }],
  ['user[.]name|(?<!repo.|repository.)full_name', { text: fullName }],
  ['user(_name)?|login', { text: ({ faker }) => faker.internet.username() }],
  ['(product|item)(_name)?', pooled((faker) => faker.commerce.productName())],
  ['(company|merchant|vendor|brand|store)(_name)?', pooled((faker) => faker.company.name())],
  ['(city|town)(_name)?|location', pooled((faker) => faker.location.city())],
  ['country_code', { text: ({ faker }) => faker.location.countryCode() }],
  ['country(_name)?', { text: ({ faker }) => faker.location.country() }],
  ['address_state|province|region', { text: ({ faker }) => faker.location.state() }],
  [
    'zip(_code)?|post(al)?_code',
    { text: (s) => s.faker.location.zipCode(), range: [10000, 99999] },
  ],
  [
    'ip(_addr(ess)?)?|(remote|src|dst|server|peer)_addr(ess)?',
    { text: ({ faker }) => faker.internet.ipv4() },
  ],
  ['mac(_addr(ess)?)?', pooled((faker) => faker.internet.mac())],
  ['(wallet|contract|token|bitcoin|btc|eth)_addr(ess)?', hexId(20)],
  ['street(_name)?|address', pooled((faker) => faker.location.streetAddress())],
  ['host(_name)?|domain', pooled((faker) => faker.internet.domainName())],
  ['file(_name)?', pooled((faker) => faker.system.commonFileName())],
  [
    `${PERSON}(_(info|profile|details|data|record|event|created|updated))?(_display)?_name`,
    { text: fullName },
  ],
  ['customer|author', { text: fullName }],
  ['(phone|mobile)(_number)?', { text: (s) => s.faker.phone.number({ style: 'international' }) }],
  ['url|uri|link|website', pooled((faker) => faker.internet.url())],
  ['user_agent', pooled((faker) => faker.internet.userAgent())],
  ['currency(_code)?', { text: (s) => s.pick(['USD', 'EUR', 'GBP', 'JPY', 'CHF', 'INR']) }],
  ['status|state', { text: (s) => s.pick(['new', 'pending', 'active', 'completed']) }],
  ['envelope[.]op', { text: (s) => s.pick(['c', 'u', 'd']) }],
  ['time_zone|tz', { text: ({ faker }) => faker.location.timeZone() }],
  ['spec_version', { text: () => '1.0' }],
  ['version', { text: (s) => `1.${s.int(0, 9)}.${s.int(0, 9)}` }],
  ['category|department', { text: ({ faker }) => faker.commerce.department() }],
  ['colou?r', { text: ({ faker }) => faker.color.human() }],
  ['sku|code', { text: ({ faker }) => faker.string.alphanumeric({ length: 8, casing: 'upper' }) }],
  ['description|comment|message|note|text|title', pooled((faker) => faker.lorem.sentence())],
  ['price|amount|total|cost|balance|fee', { range: [1, 500, 2] }],
  ['quantity|qty|count', { range: [1, 10, 0] }],
  ['age', { range: [18, 80, 0] }],
  ['rating|stars', { range: [1, 5, 1] }],
  ['percent(age)?|score|humidity', { range: [0, 100, 1] }],
  ['temp(erature)?', { range: [-10, 40, 1] }],
  ['lat(itude)?', { range: [-90, 90, 5] }],
  ['lon(gitude)?|lng', { range: [-180, 180, 5] }],
  [DURATION, ELAPSED],
  ['year', { range: [2000, 2030, 0] }],
  ['month', { range: [1, 12, 0] }],
  ['day', { range: [1, 28, 0] }],
  ['hour', { range: [0, 23, 0] }],
  ['minute|second', { range: [0, 59, 0] }],
  ['birth(_date|_day)?|dob', { time: birth, text: (sequence) => isoDate(birth(sequence)) }],
  ['date|(?<=[.])date_[a-z]+ed', { time: now, text: ({ nowMs }) => isoDate(nowMs) }],
  [`at|ts|dt|[a-z]*time(_stamp)?|epoch_time|(${EVENT})(_on)?|[a-z]+ed_on`, { time: now }],
  ['(first|last)_(seen|update)|expiry|expiration|deadline|valid_(from|to|until)', { time: now }],
  ['(?<=[.])time(_stamp)?_([a-z]+_)?([a-z]+ed|start|end)', { time: now }],
]

const PATTERNS = TABLE.map(([words, meaning]) => {
  const pattern = new RegExp(`(?:^|[._])(?:${words.replaceAll('_', '[._]?')})s?$`)
  return [pattern, meaning] as const
})

/** Longer names have the meaning of their end. */
const MAX_NAME_LENGTH = 100

function fullName({ faker }: Sequence): string {
  return `${faker.person.firstName()} ${faker.person.lastName()}`
}

export function emailAddress(sequence: Sequence): string {
  const name = fullName(sequence)
    .toLowerCase()
    .replace(' ', '.')
    .replace(/[^a-z.]/g, '')
  return `${name}${sequence.int(1, 99)}@example.${sequence.pick(['com', 'net', 'org'])}`
}

/** A unit at the end of a name selects the unit of a time, and the words before it select the meaning. */
export function meaningOf(typeName: string, fieldName: string, doc = ''): Meaning | undefined {
  const name = `${snakeCase(typeName)}.${snakeCase(fieldName)}`
  const { stem, unit, isEpoch } = timeUnitOf(name, doc)
  const meaning = lookUp(stem)
  const mayBeTime = meaning === undefined || meaning === ELAPSED
  const time = meaning?.time ?? (isEpoch && mayBeTime ? now : undefined)
  if (time === undefined) return lookUp(name) ?? meaning
  const digits = (sequence: Sequence): string => epochText(time(sequence), unit!)
  if (unit !== undefined && stem !== name) return { time, unit, text: digits }
  return { ...meaning, time, unit }
}

const lookUp = (name: string): Meaning | undefined =>
  PATTERNS.find(([pattern]) => pattern.test(name))?.[1]

function snakeCase(name: string): string {
  return name
    .slice(-MAX_NAME_LENGTH)
    .replace(/([a-z\d])([A-Z])/g, '$1_$2')
    .replace(/[^a-z\d]+/gi, '_')
    .toLowerCase()
}
