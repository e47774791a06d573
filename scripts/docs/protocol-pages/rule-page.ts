import { ruleReference } from '../../../src/tools/protocol-reference/index.ts'
import type { Rule } from '../../../src/tools/protocol-reference/types.ts'
import { anchorOf, fileOf, prose, table } from './markdown.ts'

export const ruleLink = (title: string): string => `[${title}](rules.md#${anchorOf(title)})`

export async function rulePage(intro: string): Promise<string> {
  const chapters = await ruleReference()
  const contents = chapters.map(({ title, rules }) => [
    title,
    rules.map((rule) => ruleLink(rule.title)).join(' · '),
  ])
  const sections = chapters.flatMap(({ title, rules }) => [
    `## ${title}`,
    ...rules.map(ruleSection),
  ])
  return `${[intro, table(['subject', 'rules'], contents), ...sections].join('\n\n')}\n`
}

function ruleSection({ title, apis, text }: Rule): string {
  const blocks = text.map((block) =>
    typeof block === 'string' ? prose(block) : block.map((item) => `- ${prose(item)}`).join('\n'),
  )
  const links = apis.map((name) => `[${name}](${fileOf(name)})`)
  if (links.length > 0) blocks.push(`APIs: ${links.join(', ')}`)
  return [`### ${title}`, ...blocks].join('\n\n')
}
