/** The commands that check a file of the user. Advice must not lead to the bundled model of that name, which holds. */
import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';
import { shellWords } from '../../spec/common/text.js';
import { MODEL_NAMES, models, MODULES } from '../models/models.js';
import { shortConfigurationNamed } from '../models/short-models.js';

/** A module or configuration that exists, and is not a bundled one. */
export const isUserFile = (path: string): boolean =>
  /\.(tla|cfg)$/i.test(path) && existsSync(path) && realpathSync(dirname(path)) !== realpathSync(MODULES);

/** @param module that of `--module` */
export function commandForFile(file: string, module?: string): string {
  if (/\.cfg$/i.test(file)) return checkCommand(module ?? moduleOfConfig(file), file);
  if (hasOwnConfig(file)) return checkCommand(file);
  const model = MODEL_NAMES.find((one) => basename(models[one].module) === basename(file));
  if (model !== undefined) return shellWords(['cutcheck', 'model', model, '--module', file]);
  const bundled = join(MODULES, configBeside(basename(file)));
  return checkCommand(file, existsSync(bundled) ? bundled : 'FILE');
}

/** @param config default: the one beside the module */
export const checkCommand = (module: string, config?: string): string => shellWords([
  'cutcheck', 'check', module, ...config === undefined ? [] : ['--config', config],
  ...dirname(module) === MODULES ? [] : ['--lib', MODULES],
]);

const configBeside = (module: string): string => module.replace(/(\.tla)?$/i, '.cfg');
export const hasOwnConfig = (module: string): boolean => existsSync(configBeside(module));

/** A module beside the configuration goes before a bundled one. */
function moduleOfConfig(config: string): string {
  const namesake = config.replace(/\.cfg$/i, '.tla');
  const bundled = shortConfigurationNamed(basename(config))?.model.module ?? join('tla', basename(namesake));
  const candidates = [namesake, join(dirname(config), basename(bundled)), join(packageRoot(), bundled)];
  return candidates.find((one) => existsSync(one)) ?? 'SPEC.tla';
}
