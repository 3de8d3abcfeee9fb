// The journeys that need the starter page, in which most labs are placeholders.
import { defineConfig } from "@playwright/test";
import config from "./unsplit.config.mjs";

export default defineConfig({ ...config, testMatch: "starter.journeys.mjs" });
