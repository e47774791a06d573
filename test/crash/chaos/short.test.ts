import t from 'tap'
import { testChaos } from './run.js'

testChaos(t, 20)
