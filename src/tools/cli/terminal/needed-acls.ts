// The output of `samsa acls needed` and `samsa exec --needed-acls`.

import { listed } from '../../../util/format.ts'
import { aclEntries, flowYaml, kafkaAclsOptions } from '../../diagnostics/acls/acl-text.ts'
import type { NeededAcls, NeededResource } from '../../embedded/options/needed-acls.ts'
import { escapeControls } from './terminal.ts'

export const ACL_FORMATS = ['project', 'kafka-acls'] as const
export type AclFormat = (typeof ACL_FORMATS)[number]

/** Returns a part of a project file, or a shell script that passes its arguments to each command. */
export function neededAclLines({ resources, notes }: NeededAcls, format: AclFormat): string[] {
  const head = notes.map(comment)
  if (format === 'project') {
    const entries = resources.flatMap((resource) => {
      const origin = originOf(resource)
      const suffix = origin === '' ? '' : ` ${comment(origin)}`
      return aclEntries(resource).map((entry) => `  - ${flowYaml(entry)}${suffix}`)
    })
    return [...head, entries.length === 0 ? 'acls: []' : 'acls:', ...entries]
  }
  const commands = resources
    .filter(({ isForRegistry }) => !isForRegistry)
    .flatMap((resource) => [
      ...[originOf(resource)].filter(Boolean).map(comment),
      `kafka-acls.sh "$@" ${kafkaAclsOptions(resource)}`,
    ])
  const usage = 'Run this script with --bootstrap-server HOST:PORT [--command-config FILE].'
  return [...head, comment(usage), 'set -e', ...commands]
}

const comment = (text: string): string => `# ${escapeControls(text).replaceAll('\n', ' ')}`

const prefixText = ({ example }: NeededResource): string => `a prefix, for names such as ${example}`

function originOf(resource: NeededResource): string {
  const { example, clientIds, isForRegistry } = resource
  const parts = [
    example !== null && prefixText(resource),
    clientIds.length > 0 && `used by ${listed(clientIds, 2)}`,
    isForRegistry && "for samsa's schema registry",
  ]
  return parts.filter(Boolean).join('; ')
}
