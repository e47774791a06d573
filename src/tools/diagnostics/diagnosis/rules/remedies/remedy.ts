// Writes the remedy of a rule for one client, with its library's settings and complete commands.

import type { TopicPartition } from '../../../../../protocol/topic-partition.ts'
import type { AclGrant } from '../../../acls/acl-text.ts'
import type { Library } from '../../evidence/libraries.ts'
import { type ClientSetting, settingName, settingText } from './client-settings.ts'
import { commandText } from './command.ts'

export interface MissingAcl extends AclGrant {
  /** Whether the name is random from its start, so that no ACL can match the next one. */
  readonly isRandom?: boolean
}

/** The values that remedies use. A remedy omits a command for which a value is missing. */
export interface RemedyFacts {
  readonly library?: Library | undefined
  readonly groupId?: string | undefined
  /** The group config that replaces the client's `session.timeout.ms`. */
  readonly sessionConfig?: string | undefined
  readonly topics?: readonly string[] | undefined
  /** The partitions in which the group has processed nothing. */
  readonly unreadPartitions?: readonly TopicPartition[] | undefined
  readonly transactionalId?: string | undefined
  /** A subject of the schema registry. */
  readonly subject?: string | undefined
  readonly partition?: string | undefined
  /** The offset of the record that the problem is about. */
  readonly offset?: string | undefined
  readonly nextOffset?: string | undefined
  /** The value of a topic config that ends the problem. */
  readonly configValue?: string | undefined
  readonly acls?: readonly MissingAcl[] | undefined
  /** Whether the option `acls` of a project file or a test defines the ACLs. */
  readonly hasDeclaredAcls?: boolean | undefined
}

export interface RemedyContext extends RemedyFacts {
  /** Names a client setting in backticks. */
  readonly setting: (setting: ClientSetting) => string
  /** False if the library is known to lack a setting. */
  readonly has: (setting: ClientSetting) => boolean
  /** Formats a samsa command for the diagnosed cluster. */
  readonly command: (
    name: string,
    operands?: readonly string[],
    options?: readonly string[],
  ) => string
}

/** A function can return several sentences, of which the empty ones are omitted. */
export type Remedy =
  string | ((context: RemedyContext) => string | readonly (string | false | undefined)[])

/** @param targetOptions the options with which a command reaches the cluster */
export function writeRemedy(
  remedy: Remedy,
  facts: RemedyFacts,
  targetOptions: readonly string[],
): string {
  if (typeof remedy === 'string') return remedy
  const { library } = facts
  const sentences = remedy({
    ...facts,
    setting: (setting) => settingText(setting, library),
    has: (setting) => library === undefined || settingName(setting, library) !== undefined,
    command: (name, operands = [], options = []) =>
      commandText(name, operands, [...options, ...targetOptions]),
  })
  return [sentences].flat().filter(Boolean).join(' ')
}
