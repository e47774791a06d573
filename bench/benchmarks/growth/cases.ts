import { API_CASES } from './api-cases.ts'
import { type Axis, type Case, nameOf } from './case.ts'
import { COMMAND_CASES } from './command-cases.ts'
import { ROUTE_CASES } from './route-cases.ts'

export const CASES: readonly Case[] = [...COMMAND_CASES, ...API_CASES, ...ROUTE_CASES]

export const rowName = (each: Case, axis: Axis): string => `${nameOf(each)}, by ${axis}`

/** Returns the names of the rows, or only each case's first one. */
export const rowNames = (onlyFirstAxis: boolean): readonly string[] =>
  CASES.flatMap((each) =>
    each.axes.slice(0, onlyFirstAxis ? 1 : undefined).map((axis) => rowName(each, axis)),
  )
