// Generates the tables of commands and options from the definitions that also yield the help.
//
// `<!-- begin commands: up, topics* -->` selects commands by their words, and `*` adds the subcommands.
// `<!-- begin common options: topics -->` selects the options that all of a command's subcommands have.
// The text up to `<!-- end -->` is replaced.

import {
  type CommandSyntax,
  type OptionSyntax,
  optionHelp,
} from '../../src/tools/cli/parsing/parser.ts'
import { COMMAND_NAMES, loadDefinition } from '../../src/tools/cli/program.ts'

const SECTION = /^(<!-- begin (commands|common options): (.+) -->\n)[\s\S]*?^(<!-- end -->)$/gm
/** Quoted text, an option, or a word with a character that Markdown or a reader could misread. */
const CODE = /(?<=^|[\s(])('[^']+'|--[\w-]*|\S*[_*<>=%{$\\~@/]\S*?)(?=[,.;)]*(?:\s|$))/g

export async function withCommandTables(page: string): Promise<string> {
  const definitions = await Promise.all(COMMAND_NAMES.map(loadDefinition))
  const all = definitions.flatMap(({ forms }): readonly CommandSyntax[] => forms)
  return page.replace(SECTION, (_, begin: string, kind: string, names: string, end: string) => {
    if (kind === 'commands') {
      const forms = names.split(', ').flatMap((name) => select(all, name))
      return `${begin}${commandTable(forms)}${optionTable(forms)}${end}`
    }
    const { common } = definitions.find(({ name }) => name === names)!
    const rows = Object.entries(common).map(([name, option]) => optionCells(name, option))
    return `${begin}${table(['common option', 'description'], rows)}${end}`
  })
}

function select(all: readonly CommandSyntax[], name: string): readonly CommandSyntax[] {
  const found = all.filter(({ words }) => words === name || `${words.split(' ')[0]}*` === name)
  if (found.length === 0) throw new Error(`The page names the unknown command ${name}`)
  return found
}

function commandTable(forms: readonly CommandSyntax[]): string {
  const rows = forms.map(({ words, args = [], help }) => [
    `\`${['samsa', words, ...args].join(' ')}\``,
    prose(help),
  ])
  return table(['command', 'description'], rows)
}

/** Has one row for an option that is the same in several commands. */
function optionTable(forms: readonly CommandSyntax[]): string {
  const uses = forms.flatMap(({ words, options = {} }) =>
    Object.entries(options)
      .filter(([, { isUnlisted }]) => !isUnlisted)
      .map(([name, option]) => ({ words, cells: optionCells(name, option) })),
  )
  if (uses.length === 0) return ''
  const options = [...Map.groupBy(uses, ({ cells }) => cells.join()).values()]
  if (options.every((same) => same.length === forms.length)) {
    return `\n${table(
      ['option', 'description'],
      options.map(([first]) => first!.cells),
    )}`
  }
  const rows = options.map((same) => {
    const [option, description] = same[0]!.cells
    const commands = same.map(({ words }) => `\`${words}\``).join(', ')
    return [option, same.length === forms.length ? 'all' : commands, description]
  })
  return `\n${table(['option', 'commands', 'description'], rows)}`
}

function optionCells(name: string, option: OptionSyntax): readonly [string, string] {
  const { short, value = '', preset } = option
  const long = `--${name} ${preset ? `[${value}]` : value}`.trim()
  return [`${short === undefined ? '' : `\`-${short}\`, `}\`${long}\``, prose(optionHelp(option))]
}

const prose = (help: string): string => help.replace(CODE, '`$1`')

function table(names: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |\n`
  return [names, names.map(() => '---'), ...rows].map(line).join('')
}
