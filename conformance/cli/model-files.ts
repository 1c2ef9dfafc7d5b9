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

/** The options of `cutcheck model`, as they can be typed. */
export const optionWords = (options: object): string[] => Object.entries(options).flatMap(([name, value]) => {
  const flag = `--${name.replace(/[A-Z]/g, '-$&').toLowerCase()}`;
  return value === true ? [flag] : [value as unknown].flat().flatMap((one) => [flag, String(one)]);
});

/** Advice without an option such as `--drop` would lead to the answer to another question. */
export function adviceForFile(file: string, { module, ...options }: { readonly module?: string }): string {
  const words = optionWords(options);
  const model = MODEL_NAMES.find((one) => basename(models[one].module) === basename(file));
  if (model !== undefined && (words.length > 0 || !hasOwnConfig(file))) {
    return `To check that file: ${shellWords(['cutcheck', 'model', model, '--module', module ?? file, ...words])}`;
  }
  const without = words.length === 0 ? '' : ` as its configuration says, without ${shellWords(words)}`;
  return `To check that file${without}: ${commandForFile(file, module)}`;
}

/** @param module that of `--module` */
export function commandForFile(file: string, module?: string): string {
  if (/\.cfg$/i.test(file)) return checkCommand(module ?? moduleOfConfig(file), file);
  if (hasOwnConfig(file)) return checkCommand(file);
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
