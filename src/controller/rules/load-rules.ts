import { readNamedFile } from '../../env/disk/host-files.ts'
import type { ConfigTable } from '../../metadata/config/config-def.ts'
import { invalidValue } from '../../metadata/config/config-exception.ts'
import { CONFLUENT_CLOUD } from '../../metadata/config/confluent-cloud-defaults.ts'
import { confluentCloud } from './confluent-cloud.ts'
import { type RuleSet, TopicRules } from './topic-rules.ts'

/**
 * Loads the rules that `samsa.topic.rules` names.
 *
 * @param table the definitions of the topic configs
 * @throws ConfigException
 */
export async function loadTopicRules(
  source: string,
  table: ConfigTable,
  warn: (message: string) => void,
): Promise<TopicRules> {
  const rules = source === CONFLUENT_CLOUD ? confluentCloud : await readRules(source, table)
  return new TopicRules(rules, source, table, warn)
}

async function readRules(path: string, table: ConfigTable): Promise<RuleSet> {
  const { parseRules } = await import('./rules-file.ts')
  try {
    return parseRules(readNamedFile(path), table)
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    const reason =
      code === 'ENOENT' ? `no such file; specify a rules file or ${CONFLUENT_CLOUD}` : message
    throw invalidValue('samsa.topic.rules', path, reason)
  }
}
