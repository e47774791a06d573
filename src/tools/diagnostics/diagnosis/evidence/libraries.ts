// Identifies the library of a client.

import type { MemberHistory } from '../../history/member-history.ts'

interface Signature {
  /** Matches the software name in ApiVersions (KIP-511), which not every library sends. */
  readonly software?: RegExp
  /** Matches the default client ids. */
  readonly clientId?: RegExp
}

const SIGNATURES = {
  Java: { software: /^apache-kafka-java$/ },
  librdkafka: { software: /rdkafka|^confluent-kafka-/, clientId: /^rdkafka$/ },
  kafkajs: { clientId: /^kafkajs$/ },
  NestJS: { clientId: /^nestjs-consumer(-server|-client)?$/ },
  '@platformatic/kafka': { software: /^platformatic-kafka$/ },
  'kafka-python': { software: /^kafka-python$/, clientId: /^kafka-python-(producer-)?\d/ },
  aiokafka: { clientId: /^aiokafka-(producer-)?\d/ },
  Sarama: { software: /^sarama$/, clientId: /^sarama$/ },
  'franz-go': { software: /^kgo$/, clientId: /^kgo$/ },
  'kafka-go': { clientId: /\(github\.com\/segmentio\/kafka-go\)$/ },
} satisfies Record<string, Signature>

/** The name of a library, as it is shown to users. */
export type Library = keyof typeof SIGNATURES

export const LIBRARIES = Object.keys(SIGNATURES) as readonly Library[]

/** NestJS appends this to the client id and the group id of a microservice. */
const NESTJS_SUFFIX = '-server'

interface ClientIdentity {
  readonly clientId: string
  readonly software?: string
}

/** Identifies a library by its software name or its default client id. */
export function libraryOf({ clientId, software = '' }: ClientIdentity): Library | undefined {
  const signatures: Record<Library, Signature> = SIGNATURES
  return (
    LIBRARIES.find((name) => signatures[name].software?.test(software)) ??
    LIBRARIES.find((name) => signatures[name].clientId?.test(clientId))
  )
}

/** Also identifies kafkajs and NestJS with any client id, by the assignor that only they have. */
export function libraryOfMember(member: MemberHistory): Library | undefined {
  const { connection, groupId, subscription } = member
  const library = libraryOf(connection)
  if (library !== undefined || subscription === undefined) return library
  const isNest = groupId.endsWith(NESTJS_SUFFIX) && connection.clientId.endsWith(NESTJS_SUFFIX)
  return isNest ? 'NestJS' : 'kafkajs'
}
